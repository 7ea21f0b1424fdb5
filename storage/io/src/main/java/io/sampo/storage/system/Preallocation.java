package io.sampo.storage.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.nio.file.Path;

/**
 * Allocates disk blocks before they are written, with Linux's {@code fallocate}. Where the OS or
 * the file system cannot do that, all methods report success. Paths are passed as UTF-8.
 */
public final class Preallocation {
  private Preallocation() {}

  private static final int O_WRONLY = 1;
  private static final int O_CLOEXEC = 0x80000;
  private static final int O_TMPFILE =
      System.getProperty("os.arch").equals("aarch64") ? 0x404000 : 0x410000;
  private static final int NO_PERMISSIONS = 0;
  private static final int FALLOC_FL_KEEP_SIZE = 1;
  private static final int ENOSPC = 28;
  private static final int EDQUOT = 122;

  private static final LibcFunction OPEN =
      LibcFunction.named(
          "open",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final LibcFunction ALLOCATE =
      LibcFunction.named(
          "fallocate",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG),
          Linker.Option.captureCallState("errno"));
  private static final LibcFunction CLOSE =
      LibcFunction.named("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  /**
   * Allocates the missing blocks of a range, and changes neither the file's content nor its length.
   * Blocks past its end stay while it grows. Returns false if the disk or a quota has no room.
   */
  public static boolean reserve(Path file, long offsetBytes, long lengthBytes) {
    return allocate(file, O_WRONLY, offsetBytes, lengthBytes);
  }

  /** Returns whether a new file in a folder gets this many bytes, and frees them again. */
  public static boolean fits(Path folder, long bytes) {
    return allocate(folder, O_WRONLY | O_TMPFILE, 0, bytes);
  }

  private static boolean allocate(Path path, int flags, long offsetBytes, long lengthBytes) {
    if (!LibcFunction.IS_LINUX) {
      return true;
    }
    try (var arena = Arena.ofConfined()) {
      var name = arena.allocateFrom(path.toAbsolutePath().toString());
      var opened = OPEN.call(name, flags | O_CLOEXEC, NO_PERMISSIONS);
      if (!(opened instanceof Integer file) || file < 0) {
        return true;
      }
      var layout = Linker.Option.captureStateLayout();
      var state = arena.allocate(layout);
      boolean isAllocated =
          ALLOCATE.succeeds(state, file, FALLOC_FL_KEEP_SIZE, offsetBytes, lengthBytes);
      var _ = CLOSE.call(file);
      int error = state.get(JAVA_INT, layout.byteOffset(PathElement.groupElement("errno")));
      return isAllocated || (error != ENOSPC && error != EDQUOT);
    }
  }
}
