package io.sampo.manual;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import io.sampo.peers.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the pages for operators against real servers. */
@Tag("long")
class OperationsExamplesTest {
  @Test
  void readmeClusterSurvivesAKilledPeer(@TempDir Path directory) throws Exception {
    Files.createSymbolicLink(directory.resolve("bin"), Page.ROOT.resolve("bin"));
    try (var server = SampoProcess.start(directory)) {
      new ExampleRunner(directory, server).runShell("README.md");
    }
  }

  @Test
  void backupForkAndArchiveExamplesWork(@TempDir Path directory) throws Exception {
    try (var server = SampoProcess.start(directory)) {
      new ExampleRunner(directory, server)
          .runShell(
              "docs/guides/tutorial.md",
              "docs/operations/backups.md",
              "docs/operations/forks.md",
              "docs/operations/archives.md");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"disaster-recovery.md", "volume-snapshots.md", "listeners.md"})
  void pagesThatStartTheirOwnServersWork(String page, @TempDir Path directory) throws Exception {
    new ExampleRunner(directory, FreePortAllocator.next()).runShell("docs/operations/" + page);
  }

  @Test
  void clusterExamplesWork(@TempDir Path directory) throws Exception {
    try (var cluster = LocalCluster.direct(directory, 3)) {
      cluster.start();
      new ExampleRunner(directory, cluster.leader().process().httpPort())
          .runShell(
              "docs/operations/daily-tasks.md",
              "docs/operations/clusters.md",
              "docs/operations/self-healing.md");
    }
  }

  @Test
  void productionGuideBuildsASecuredCluster(@TempDir Path directory) throws Exception {
    Files.copy(Page.ROOT.resolve("k8s/monitoring/alerts.yaml"), directory.resolve("alerts.yaml"));
    new ExampleRunner(directory, FreePortAllocator.next())
        .runShell("docs/operations/production.md", "docs/operations/security.md");
  }
}
