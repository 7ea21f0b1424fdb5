package io.sampo.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryAndDiskUsageMeterTest {
  @TempDir Path root = Path.of(".");

  private void write(String name, String content) throws IOException {
    var file = root.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, content + "\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0::/                          | memory.max                             | 50
          0::/system.slice/sampo        | system.slice/sampo/memory.max          | 50
          0::/system.slice/sampo        | system.slice/memory.max                | 50
          0::/system.slice/sampo        | user.slice/memory.max                  | 10
          4:memory:/docker/a            | memory/memory.limit_in_bytes           | 50
          4:cpu,memory:/docker/a        | memory/docker/memory.limit_in_bytes    | 50
          4:cpu:/docker/a               | memory/docker/a/memory.limit_in_bytes  | 10
          """)
  void memoryIsAShareOfTheSmallestLimitAboveTheProcess(String group, String limit, int percent)
      throws IOException {
    write("proc/meminfo", "MemTotal: 1000 kB");
    write("proc/self/status", "RssAnon: 100 kB");
    write("proc/self/cgroup", group);
    write("sys/fs/cgroup/system.slice/sampo/memory.max", "max");
    write("sys/fs/cgroup/" + limit, Integer.toString(200 << 10));

    assertThat(new MemoryAndDiskUsageMeter(root, root).get().memory()).hasValue(percent);
  }
}
