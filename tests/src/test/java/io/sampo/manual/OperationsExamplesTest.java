package io.sampo.manual;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import io.sampo.peers.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the pages for operators against real servers. */
class OperationsExamplesTest {
  @Test
  @Tag("long")
  void readmeClusterSurvivesAKilledPeer(@TempDir Path directory) throws Exception {
    Files.createSymbolicLink(directory.resolve("bin"), Page.ROOT.resolve("bin"));
    try (var server = SampoProcess.start(directory)) {
      new ExampleRunner(directory, server).runShell("README.md");
    }
  }

  @Test
  @Tag("long")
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

  @Test
  @Tag("long")
  void disasterRecoveryDrillsWork(@TempDir Path directory) throws Exception {
    new ExampleRunner(directory, FreePortAllocator.next())
        .runShell("docs/operations/disaster-recovery.md");
  }

  @Test
  @Tag("long")
  void volumeSnapshotDrillWorks(@TempDir Path directory) throws Exception {
    new ExampleRunner(directory, FreePortAllocator.next())
        .runShell("docs/operations/volume-snapshots.md");
  }

  @Test
  @Tag("long")
  void listenerExamplesWork(@TempDir Path directory) throws Exception {
    new ExampleRunner(directory, FreePortAllocator.next()).runShell("docs/operations/listeners.md");
  }

  @Test
  @Tag("long")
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
  @Tag("long")
  void productionGuideBuildsASecuredCluster(@TempDir Path directory) throws Exception {
    Files.copy(Page.ROOT.resolve("k8s/monitoring/alerts.yaml"), directory.resolve("alerts.yaml"));
    new ExampleRunner(directory, FreePortAllocator.next())
        .runShell("docs/operations/production.md", "docs/operations/security.md");
  }
}
