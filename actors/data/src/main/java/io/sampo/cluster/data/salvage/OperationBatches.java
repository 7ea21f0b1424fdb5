package io.sampo.cluster.data.salvage;

import io.sampo.shard.codec.ReplicaEventSerializer;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.Disk;
import io.sampo.storage.model.Stamp;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The unflushed operations of a replica, in numbered files beside a copy of its segments. Each file
 * is a CRC32C, and then for each operation its length, its kind and its bytes as in the WAL.
 * Blocks.
 */
record OperationBatches(Disk disk, Path copy) {
  private static final int BATCH_BYTES = 1 << 20;
  private static final ReplicaEventSerializer EVENTS = new ReplicaEventSerializer();

  /** Has the stamp of the last operation of a replica without a manifest, which dates its files. */
  private static final String LAST = "wal-last";

  void write(WalRemains wal, Predicate<ReplicaEvent.OperationLogged> isWanted) {
    var batch = new ByteArrayOutputStream();
    wal.readUnflushed(event -> {
      if (event instanceof ReplicaEvent.OperationLogged operation && isWanted.test(operation)) {
        batch.writeBytes(encode(operation));
        if (batch.size() >= BATCH_BYTES) {
          store(file(count()), batch.toByteArray());
          batch.reset();
        }
      }
    });
    if (batch.size() > 0) {
      store(file(count()), batch.toByteArray());
    }
    var stamps = wal.manifest().isEmpty() ? wal.stamps() : List.<Stamp>of();
    if (!stamps.isEmpty()) {
      var last = new ReplicaEvent.OperationLogged(1, stamps.getLast(), ReplicaWriteRequest.NO_OP);
      store(copy.resolve(LAST), encode(last));
    }
  }

  private static byte[] encode(ReplicaEvent.OperationLogged operation) {
    var body = EVENTS.toBinary(operation);
    return ByteBuffer.allocate(Integer.BYTES + Character.BYTES + body.length)
        .putInt(body.length)
        .putChar(EVENTS.manifest(operation).charAt(0))
        .put(body)
        .array();
  }

  static List<ReplicaEvent.OperationLogged> decode(byte[] batch) {
    var operations = new ArrayList<ReplicaEvent.OperationLogged>();
    for (var in = ByteBuffer.wrap(batch); in.hasRemaining(); ) {
      var body = new byte[in.getInt()];
      var kind = String.valueOf(in.getChar());
      in.get(body);
      operations.add((ReplicaEvent.OperationLogged) EVENTS.fromBinary(body, kind));
    }
    return operations;
  }

  /** Adds a batch that reads as a damaged one. */
  void markIncomplete() {
    store(file(count()), new byte[0]);
  }

  int count() {
    int count = 0;
    while (disk.exists(file(count))) {
      count++;
    }
    return count;
  }

  /** Returns a batch for {@link #decode}, which is empty if its file is damaged. */
  byte[] read(int index) {
    return load(file(index));
  }

  byte[] readLast() {
    return load(copy.resolve(LAST));
  }

  Stream<ReplicaEvent.OperationLogged> stream() {
    return IntStream.range(0, count()).boxed().flatMap(index -> decode(read(index)).stream());
  }

  VersionVector operations() {
    return stream()
        .map(ReplicaEvent.OperationLogged::stamp)
        .reduce(VersionVector.NONE, VersionVector::with, VersionVector::with);
  }

  /** Deletes the last batch first, so that a crash leaves no gap. */
  void delete() {
    for (int index = count() - 1; index >= 0; index--) {
      disk.delete(file(index));
    }
  }

  private Path file(int index) {
    return copy.resolve("wal-" + index);
  }

  private void store(Path file, byte[] batch) {
    disk.replace(
        file,
        ByteBuffer.allocate(Integer.BYTES + batch.length)
            .putInt(Crc32c.of(batch))
            .put(batch)
            .array());
  }

  private byte[] load(Path file) {
    var content = disk.exists(file) ? disk.read(file) : new byte[0];
    if (content.length < Integer.BYTES) {
      return new byte[0];
    }
    var batch = Arrays.copyOfRange(content, Integer.BYTES, content.length);
    return ByteBuffer.wrap(content).getInt() == Crc32c.of(batch) ? batch : new byte[0];
  }
}
