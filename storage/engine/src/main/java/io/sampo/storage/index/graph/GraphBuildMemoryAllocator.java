package io.sampo.storage.index.graph;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.memory.HugePageAllocator;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/**
 * Off-heap memory for a graph build. Large allocations are backed by a scratch file, so that the OS
 * can page them out instead of killing the process. Small ones are not, which avoids needless
 * periodic writeback.
 */
final class GraphBuildMemoryAllocator implements AutoCloseable {
  private final Arena arena = Arena.ofShared();
  private final Disk disk;
  private final Path scratch;
  private final long maxInMemoryBytes;

  /**
   * Creates an off-heap allocator for one graph build.
   *
   * @param scratch an unused path for scratch files
   * @param maxInMemoryBytes largest allocation in bytes that is not file-backed
   */
  GraphBuildMemoryAllocator(Disk disk, Path scratch, long maxInMemoryBytes) {
    this.disk = disk;
    this.scratch = scratch;
    this.maxInMemoryBytes = maxInMemoryBytes;
  }

  /**
   * Creates an allocator whose scratch files are in the graph file's directory. Allocations larger
   * than a quarter of the maximum heap size are file-backed.
   */
  static GraphBuildMemoryAllocator beside(Disk disk, Path path) {
    return new GraphBuildMemoryAllocator(
        disk,
        path.resolveSibling(path.getFileName() + ".scratch"),
        Runtime.getRuntime().maxMemory() / 4);
  }

  /** Creates another allocator with the same settings, which is closed separately. */
  GraphBuildMemoryAllocator sibling() {
    return new GraphBuildMemoryAllocator(disk, scratch, maxInMemoryBytes);
  }

  MemorySegment allocate(long bytes) {
    if (bytes <= maxInMemoryBytes) {
      return HugePageAllocator.allocate(bytes, arena);
    }
    // The estimate that admitted the merge leaves out scratch files, which can exceed its output.
    disk.budget(scratch).meter(DiskBudget.Use.REWRITE, scratch).accept(bytes);
    return disk.scratch(scratch, bytes, arena);
  }

  @Override
  public void close() {
    arena.close();
  }
}
