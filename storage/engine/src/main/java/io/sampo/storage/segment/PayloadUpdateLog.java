package io.sampo.storage.segment;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.row.PayloadFile;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/// The files of a segment's {@link PayloadUpdateStore}: the new payloads, 4-byte hashes of the
/// top-level keys that have changed, and one little-endian record per update. One writer thread,
/// any number of readers.
///
/// | offset | content |
/// |---|---|
/// | 0 | the row |
/// | 4 | the row's previous update, or -1 |
/// | 8 | number of the operation |
/// | 16, 24 | payload offset and length; top bit set if it has {@link io.sampo.storage.segment.field.FieldWriteTimestamps} |
/// | 28 | length of the payload that it replaces |
record PayloadUpdateLog(AppendFile records, PayloadFile payloads, AppendFile keys) {
  private static final int RECORD_BYTES = 32;
  private static final long CHUNK = 1L << 20;
  private static final int HAS_FIELD_STAMPS = Integer.MIN_VALUE;

  private PayloadUpdateLog(AppendFile.Opener files) {
    this(
        files.open(SegmentFiles.UPDATES, CHUNK),
        new PayloadFile(files, SegmentFiles.UPDATED_PAYLOADS),
        files.open(SegmentFiles.UPDATED_KEYS, CHUNK));
  }

  static PayloadUpdateLog create(SegmentIo place) {
    var log = new PayloadUpdateLog(place::create);
    log.records.useSectorChecksums();
    place.disk().forceFolder(place.folder());
    return log;
  }

  static PayloadUpdateLog open(SegmentIo place, SegmentFiles files) {
    var payloads = SegmentFiles.UPDATED_PAYLOADS;
    require(
        files.extents().keySet().containsAll(List.of(payloads, SegmentFiles.UPDATED_KEYS))
            && files.extent(SegmentFiles.UPDATES).lengthBytes() % RECORD_BYTES == 0
            && files.extent(SegmentFiles.UPDATED_KEYS).lengthBytes() % Integer.BYTES == 0,
        "the payload update log is incomplete");
    return new PayloadUpdateLog(place.growing(files));
  }

  Map<String, AppendFile> files() {
    return Map.of(
        SegmentFiles.UPDATES,
        records,
        SegmentFiles.UPDATED_PAYLOADS,
        payloads.file(),
        SegmentFiles.UPDATED_KEYS,
        keys);
  }

  long bytes() {
    return records.lengthBytes() + payloads.file().lengthBytes();
  }

  int count() {
    return Math.toIntExact(records.lengthBytes() / RECORD_BYTES);
  }

  int row(int update) {
    verify(update);
    return intAt(update, 0);
  }

  int previous(int update) {
    verify(update);
    return intAt(update, 4);
  }

  int replacedLength(int update) {
    return intAt(update, 28);
  }

  StoredPayload payload(int update) {
    verify(update);
    int length = intAt(update, 24);
    return new StoredPayload(
        payloads, longAt(update, 16), length & ~HAS_FIELD_STAMPS, length < 0, longAt(update, 8));
  }

  void forEachKey(IntConsumer hashes) {
    for (long at = 0; at < keys.lengthBytes(); at += Integer.BYTES) {
      hashes.accept(keys.chunk((int) (at / CHUNK)).get(INT, at % CHUNK));
    }
  }

  private void verify(int update) {
    records.verify((long) update * RECORD_BYTES, RECORD_BYTES);
  }

  private int intAt(int update, int offset) {
    long at = (long) update * RECORD_BYTES + offset;
    return records.chunk((int) (at / CHUNK)).get(INT, at % CHUNK);
  }

  private long longAt(int update, int offset) {
    long at = (long) update * RECORD_BYTES + offset;
    return records.chunk((int) (at / CHUNK)).get(LONG, at % CHUNK);
  }

  /** A write buffer for payload updates that have not been appended to the log yet. */
  final class Batch {
    private static final int INITIAL_BYTES = 1 << 10;

    private final WriteBuffer newRecords = new WriteBuffer(INITIAL_BYTES);
    private final WriteBuffer newPayloads = new WriteBuffer(INITIAL_BYTES);
    private final WriteBuffer newKeys = new WriteBuffer(INITIAL_BYTES);

    void add(int row, int previous, long operation, Segment.Content content, int replacedLength) {
      int length = PayloadFile.length(content.payload(), content.fieldTimestamps());
      newRecords.putInt(row);
      newRecords.putInt(previous);
      newRecords.putLong(operation);
      newRecords.putLong(payloads.file().lengthBytes() + newPayloads.position());
      newRecords.putInt(content.fieldTimestamps().length > 0 ? length | HAS_FIELD_STAMPS : length);
      newRecords.putInt(replacedLength);
      PayloadFile.put(newPayloads, content.payload(), content.fieldTimestamps());
    }

    void addKey(int hash) {
      newKeys.putInt(hash);
    }

    long bytes() {
      return newRecords.position() + newPayloads.position();
    }

    /** Appends the batch to the files and empties it. */
    void write(UsageCounter tally) {
      tally.payloadsWritten(newPayloads.position());
      newPayloads.drainTo(payloads.file());
      newKeys.drainTo(keys);
      newRecords.drainTo(records);
    }
  }
}
