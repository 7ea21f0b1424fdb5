package io.sampo.storage.memory;

import io.sampo.storage.system.LibcFunction;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.Assumptions;

/** Evicts mapped files from the page cache, as the kernel does when memory is short. */
public final class Eviction {
  private static final int MADV_PAGEOUT = 21;
  private static final LibcFunction MADVISE =
      LibcFunction.named(
          "madvise",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT));

  private Eviction() {}

  /** Evicts a file that has no unwritten pages, or skips the test if the system cannot. */
  public static void evict(MemorySegment file) {
    MappedFilePrefetcher.load(file); // only mapped pages can be paged out
    if (!LibcFunction.IS_LINUX
        || !MADVISE.succeeds(file, file.byteSize(), MADV_PAGEOUT)
        || MappedFilePrefetcher.areCached(file)) {
      System.out.println("SKIPPED: this file system cannot evict pages on request");
      Assumptions.abort();
    }
  }
}
