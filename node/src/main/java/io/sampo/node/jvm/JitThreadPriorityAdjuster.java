package io.sampo.node.jvm;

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
public final class JitThreadPriorityAdjuster {
  private static final Logger LOG = LoggerFactory.getLogger(JitThreadPriorityAdjuster.class);
  private static final Path THREADS = Path.of("/proc/self/task");

  private JitThreadPriorityAdjuster() {}

  /**
   * Lowers the priority of the JIT compiler threads that currently exist. Threads started later are
   * not affected, but the JVM adds threads only on large machines.
   */
  public static void lowerPriority() {
    try (var threads = Files.newDirectoryStream(THREADS)) {
      for (var thread : threads) {
        lowerPriority(thread);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("Cannot lower the priority of the JIT compiler threads: {}", e.toString());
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
