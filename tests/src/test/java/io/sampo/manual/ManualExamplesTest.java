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
      new ExampleRunner(directory, server.httpPort()).runShell("docs/tutorial.md");
    }
  }

  @Test
  @Tag("long")
  void backupExamplesAndReadmeClientWork(@TempDir Path directory) throws Exception {
    try (var server = SampoProcess.start(directory)) {
      var runner = new ExampleRunner(directory, server.httpPort());
      runner.runShell("docs/tutorial.md", "docs/backups.md", "docs/forks.md");
      runner.runPython("README.md");
    }
  }

  @Test
  @Tag("long")
  void safeUpdateAndSettingExamplesWork(@TempDir Path directory) throws Exception {
    try (var server = SampoProcess.start(directory)) {
      var runner = new ExampleRunner(directory, server.httpPort());
      runner.runPython("docs/reference/collection-settings.md");
      runner.runShell("docs/safe-updates.md");
      runner.runPython("docs/safe-updates.md");
      runner.runPython("docs/consistency.md");
      runner.runPython("docs/expiry.md");
    }
  }

  @Test
  @Tag("long")
  void clusterExamplesWork(@TempDir Path directory) throws Exception {
    try (var cluster = LocalCluster.direct(directory, 3)) {
      cluster.start();
      new ExampleRunner(directory, cluster.leader().process().httpPort())
          .runShell("docs/clusters.md", "docs/self-healing.md");
    }
  }

  @Test
  @Tag("long")
  void productionGuideBuildsASecuredCluster(@TempDir Path directory) throws Exception {
    Files.copy(Page.ROOT.resolve("k8s/monitoring/alerts.yaml"), directory.resolve("alerts.yaml"));
    new ExampleRunner(directory, FreePortAllocator.next())
        .runShell("docs/production.md", "docs/security.md");
  }
}
