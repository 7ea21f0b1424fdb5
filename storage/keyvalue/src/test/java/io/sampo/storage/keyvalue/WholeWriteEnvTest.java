package io.sampo.storage.keyvalue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.iq80.leveldb.util.Slice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WholeWriteEnvTest {
  @TempDir Path folder;

  /** Appends more to a file than the process may write. */
  static final class Appender {
    private Appender() {}

    static void main(String[] arguments) throws IOException {
      var env = new WholeWriteEnv();
      try (var file = env.newWritableFile(env.toFile(arguments[0]))) {
        file.append(new Slice(new byte[1 << 20]));
      }
    }
  }

  @Test
  void aWriteThatTheSystemCutsShortFails() throws Exception {
    var file = folder.resolve("log");
    var process =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -f 256 && exec \"$0\" \"$@\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Appender.class.getName(),
                file.toString())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).contains("IOException");
    assertThat(process.waitFor()).isOne();
    assertThat(file).isNotEmptyFile();
  }
}
