package io.sampo.node;

import io.sampo.storage.system.ThreadPriority;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets request threads preempt the JIT compiler threads. The compilers keep a normal CPU share,
 * because with less, a saturated server runs unoptimized code for much longer.
 */
final class JitThreadPriority {
  private static final Logger LOG = LoggerFactory.getLogger(JitThreadPriority.class);
  private static final Path THREADS = Path.of("/proc/self/task");

  private JitThreadPriority() {}

  /**
   * Lowers the priority of the compiler threads that are running now. The JVM starts additional
   * ones later only on large machines.
   */
  static void lowerPriority() {
    try (var threads = Files.newDirectoryStream(THREADS)) {
      for (var thread : threads) {
        lowerPriority(thread);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("the compilers keep their priority: {}", e.toString());
    }
  }

  private static void lowerPriority(Path thread) {
    try {
      var name = Files.readString(thread.resolve("comm"));
      long id = Long.parseLong(String.valueOf(thread.getFileName()));
      if (name.startsWith("C2 Compiler") || name.startsWith("C1 Compiler")) {
        ThreadPriority.BULK.assign(id);
      }
    } catch (IOException e) {
      LOG.debug("{} has ended: {}", thread, e.toString());
    }
  }
}
