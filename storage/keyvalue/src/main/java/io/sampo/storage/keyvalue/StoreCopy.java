package io.sampo.storage.keyvalue;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** What a read has found in one of the two copies of a {@link LevelDbStore}. It keeps no values. */
final class StoreCopy {
  /** Bounds the heap that the writing of a new copy takes. */
  private static final int BATCH_BYTES = 256 << 10;

  /** The files of a copy. */
  interface Source {
    /** Visits all changes in any order, each with a number that is higher for a later one. */
    End read(ObjLongConsumer<KeyValueBatch.Change> changes);
  }

  /** Where the last intact batch ends, and the size of that file. */
  record End(Path file, long offsetBytes, long sizeBytes) {
    StorageFailure damage(String detail) {
      return new StorageFailure.Corrupt(file, offsetBytes, detail);
    }
  }

  private final Source source;
  private final EntryChecksums checksums = new EntryChecksums();
  private final Map<ByteBuffer, Long> latestByKey = new HashMap<>();
  private final End end;
  private long latest = -1;

  /** Null unless the latest change is a stamp. */
  private @Nullable BatchStamp stamp;

  /** Reads a copy. Throws {@link StorageException} if it is damaged before its last batch. */
  StoreCopy(Source source) {
    this.source = source;
    end = source.read(this::add);
    if (stamp != null && stamp.digest() != checksums.digest()) {
      throw new StorageException(end.damage("entries are missing"));
    }
  }

  private void add(KeyValueBatch.Change change, long number) {
    boolean isStamp = BatchStamp.isKey(change.key());
    var value = change.value();
    if (number > latest) {
      latest = number;
      stamp = isStamp && value != null ? BatchStamp.decode(value) : null;
    }
    if (!isStamp && latestByKey.merge(ByteBuffer.wrap(change.key()), number, Math::max) == number) {
      checksums.apply(change);
    }
  }

  /** Returns true if the last batch is of release 0.5.0 or older, which write no stamps. */
  boolean isOfEarlierRelease() {
    return stamp == null && latest >= 0;
  }

  /** Returns the number of the last batch. All that an earlier release wrote counts as batch 1. */
  long sequence() {
    if (stamp != null) {
      return stamp.sequence();
    }
    return isOfEarlierRelease() ? 1 : 0;
  }

  BatchStamp stamp() {
    return new BatchStamp(sequence(), checksums.digest());
  }

  EntryChecksums checksums() {
    return checksums;
  }

  End end() {
    return end;
  }

  /**
   * Reads the current entries again, as the batches of a new copy. All have the same stamp, so that
   * copy matches its digest only if it is complete.
   */
  void export(Consumer<List<KeyValueBatch.Change>> batches) {
    var export = new Export(batches);
    var _ = source.read(export::add);
    if (export.exported.digest() != checksums.digest()) {
      throw new StorageException(new StorageFailure.Lost(end.file(), "two reads of it differ"));
    }
    export.flush();
  }

  private final class Export {
    final Consumer<List<KeyValueBatch.Change>> batches;
    final EntryChecksums exported = new EntryChecksums();
    final List<KeyValueBatch.Change> pending = new ArrayList<>();
    long flushedBytes;

    Export(Consumer<List<KeyValueBatch.Change>> batches) {
      this.batches = batches;
    }

    void add(KeyValueBatch.Change change, long number) {
      if (change.value() != null
          && latestByKey.getOrDefault(ByteBuffer.wrap(change.key()), -1L) == number) {
        exported.apply(change);
        pending.add(change);
        if (exported.sizeBytes() - flushedBytes >= BATCH_BYTES) {
          flush();
        }
      }
    }

    void flush() {
      batches.accept(stamp().endBatch(pending));
      pending.clear();
      flushedBytes = exported.sizeBytes();
    }
  }
}
