package io.sampo.manual;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import io.sampo.peers.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's pages against real servers. */
class ManualExamplesTest {
  @Test
  void tutorialWorks(@TempDir Path directory) throws Exception {
    try (var server = SampoProcess.start(directory)) {
      new ExampleRunner(directory, server.httpPort()).runShell("docs/guides/tutorial.md");
    }
  }

  @Test
  @Tag("long")
  void backupExamplesAndReadmeClientWork(@TempDir Path directory) throws Exception {
    try (var server = SampoProcess.start(directory)) {
      var runner = new ExampleRunner(directory, server.httpPort());
      runner.runShell(
          "docs/guides/tutorial.md", "docs/operations/backups.md", "docs/operations/forks.md");
      runner.runPython("README.md");
    }
  }

  @Test
  @Tag("long")
  void safeUpdateAndSettingExamplesWork(@TempDir Path directory) throws Exception {
    try (var server = SampoProcess.start(directory)) {
      var runner = new ExampleRunner(directory, server.httpPort());
      runner.runPython("docs/reference/collection-settings.md");
      runner.runShell("docs/guides/safe-updates.md");
      runner.runPython("docs/guides/safe-updates.md");
      runner.runPython("docs/consistency.md");
      runner.runPython("docs/guides/expiry.md");
    }
  }

  @Test
  @Tag("long")
  void clusterExamplesWork(@TempDir Path directory) throws Exception {
    try (var cluster = LocalCluster.direct(directory, 3)) {
      cluster.start();
      new ExampleRunner(directory, cluster.leader().process().httpPort())
          .runShell("docs/operations/clusters.md", "docs/operations/self-healing.md");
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
