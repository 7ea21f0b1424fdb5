package io.sampo.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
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
          0::/system.slice/sampo        | system.slice/sampo/memory.high         | 50
          0::/system.slice/sampo        | system.slice/memory.high               | 50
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

  @ParameterizedTest
  @CsvSource({
    "1600, max, 1452", // other processes have taken the rest
    "16000, 2097152000, 1452", // the container's limit, less the heap and the pinned files
    "16000, 419430400, 0"
  })
  void thePageCacheGetsWhatOthersAndTheLimitLeave(long availableMb, String limit, long expectedMb)
      throws IOException {
    write("proc/meminfo", "MemTotal: 32000000 kB\nMemAvailable: " + (availableMb << 10) + " kB");
    write("proc/self/status", "RssAnon: 307200 kB\nVmLck: 102400 kB");
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", limit);

    assertThat(new MemoryAndDiskUsageMeter(root, root).pageCacheBytes() >> 20)
        .isEqualTo(expectedMb);
  }

  @Test
  void thePageCacheHasNoLimitWithoutLinux() {
    assertThat(new MemoryAndDiskUsageMeter(root, root).pageCacheBytes()).isGreaterThan(1L << 50);
  }
}
