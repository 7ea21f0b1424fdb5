package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.schema.Distance;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a kernel in a JVM of its own, which has C2 and may crash. */
class MemoryFaultsTest {
  @Test
  void aCompiledKernelThrowsOnAnUnreadablePage(@TempDir Path folder) throws Exception {
    var output = folder.resolve("output");
    var jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xbatch",
                "-XX:-CreateCoredumpOnCrash",
                "-XX:ErrorFile=" + folder.resolve("crash"),
                "--add-modules=jdk.incubator.vector",
                "-cp",
                System.getProperty("java.class.path"),
                Scan.class.getName(),
                folder.resolve("vectors").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(jvm.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(output).content().contains(InternalError.class.getName()).doesNotContain("SIGBUS");
    } finally {
      jvm.destroyForcibly();
    }
  }

  /** Scores a mapped vector until the kernel is compiled, and again after its page has gone. */
  static final class Scan {
    private Scan() {}

    static void main(String[] args) {
      var kernels = new VectorApiKernels();
      var query = new float[256];
      try (var file = LocalDisk.INSTANCE.create(Path.of(args[0]))) {
        var rows = file.map(0, 4096);
        for (int i = 0; i < 31_000; i++) {
          if (i == 30_000) {
            file.truncate(0);
          }
          kernels.scan(Distance.DOT, query, rows, 0, 1, new float[1]);
        }
      }
    }
  }
}
