package io.sampo.cluster.data.transfer;

import io.sampo.cluster.wire.CoarseTimeoutScheduler;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.PageCacheControl;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the chunks of a frozen replica for another peer. It verifies each block before its first
 * chunk leaves: the receiver compares the checksums too, but cannot have the replica repaired.
 * Thread-safe.
 */
final class ChunkReader {
  /**
   * Files up to this size are read onto the heap. Only the garbage collector releases a mapping, so
   * thousands of small shards could exhaust the process's limit.
   */
  private static final int MAX_UNMAPPED_BYTES = 256 << 10;

  /** Chunks that wait in a connection's queue when the copy is deleted get this long to leave. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  private static final int BLOCK = FileLengthAndChecksums.BLOCK;

  private final FrozenReplica replica;
  private final Map<String, ShardSnapshotFileEntry> files = new HashMap<>();
  private final Map<String, MemorySegment> mapped = new ConcurrentHashMap<>();
  private final Set<Block> verified = new HashSet<>();

  private record Block(String file, long offsetBytes) {}

  ChunkReader(FrozenReplica replica) {
    this.replica = replica;
    replica.files().forEach(file -> files.put(file.path(), file));
  }

  /** Blocks on disk IO. */
  ByteBuffer read(Chunk chunk) {
    var file = files.get(chunk.file());
    long end = chunk.offsetBytes() + chunk.lengthBytes();
    if (file == null || chunk.offsetBytes() < 0 || end > file.extent().lengthBytes()) {
      throw new IllegalArgumentException("there is no " + chunk);
    }
    for (long at = chunk.offsetBytes() / BLOCK * BLOCK; at < end; at += BLOCK) {
      verifyOnce(file, at);
    }
    var path = replica.folder().resolve(file.path());
    if (file.extent().lengthBytes() <= MAX_UNMAPPED_BYTES) {
      var content = ByteBuffer.allocate(chunk.lengthBytes());
      try (var open = LocalDisk.INSTANCE.open(path)) {
        open.read(content.duplicate(), chunk.offsetBytes());
      }
      return content;
    }
    var content =
        mapped
            .computeIfAbsent(file.path(), _ -> map(file, path))
            .asSlice(chunk.offsetBytes(), chunk.lengthBytes());
    if (!content.isLoaded()) {
      content.load(); // otherwise a network thread would block on the disk
    }
    return content.asByteBuffer();
  }

  /**
   * Frees the space of the deleted copy. Its mappings cannot end yet, because the network reads the
   * chunks by their addresses. A later chunk has zeros, which the receiver's checksum rejects.
   */
  void close() {
    CoarseTimeoutScheduler.later(
        LINGER,
        () -> !mapped.isEmpty(),
        () -> mapped.values().forEach(PageCacheControl::disconnect));
  }

  private MemorySegment map(ShardSnapshotFileEntry file, Path path) {
    long lengthBytes = file.extent().lengthBytes();
    // A shortened file cannot be mapped. Its last block shows that as damage.
    verifyOnce(file, (lengthBytes - 1) / BLOCK * BLOCK);
    return ImmutableFileOperations.map(path, lengthBytes);
  }

  private synchronized void verifyOnce(ShardSnapshotFileEntry file, long offsetBytes) {
    var block = new Block(file.path(), offsetBytes);
    if (!verified.contains(block)) {
      replica.verifyBlock(file, offsetBytes);
      verified.add(block);
    }
  }
}
