package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuQuotaTest {
  @TempDir Path root;

  private void write(String path, String text) throws IOException {
    var file = root.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text + "\n");
  }

  private long stretchedMillis() {
    return CpuQuota.read(root).stretch(Duration.ofMillis(1500)).toMillis();
  }

  @ParameterizedTest
  @CsvSource({
    "max 100000, 1500",
    "400000 100000, 1500",
    "100000 100000, 1500",
    "25000 100000, 6000",
    "1000 100000, 15000",
    "0 0, 1500"
  })
  void timeoutsGrowOnlyBelowAWholeCoreAndUpToTenfold(String limit, long millis) throws IOException {
    write("proc/self/cgroup", "0::/path/on/the/host");
    write("sys/fs/cgroup/cpu.max", limit);

    assertThat(stretchedMillis()).isEqualTo(millis);
  }

  @Test
  void theLimitOfAPodCountsForItsContainer() throws IOException {
    write("proc/self/cgroup", "3:cpuset:/other\n2:cpu,cpuacct:/pod/container");
    for (var group : new String[] {"other", "pod", "pod/container"}) {
      write("sys/fs/cgroup/cpu/" + group + "/cpu.cfs_period_us", "100000");
    }
    write("sys/fs/cgroup/cpu/other/cpu.cfs_quota_us", "10000");
    write("sys/fs/cgroup/cpu/pod/cpu.cfs_quota_us", "50000");
    write("sys/fs/cgroup/cpu/pod/container/cpu.cfs_quota_us", "-1");

    assertThat(stretchedMillis()).isEqualTo(3000);
  }

  @Test
  void aSystemWithoutControlGroupsHasNoLimit() {
    assertThat(stretchedMillis()).isEqualTo(1500);
  }
}
