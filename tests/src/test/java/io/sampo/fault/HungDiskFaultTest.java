package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Response;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.SmallDisk;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests operations beside a hung disk. Uses file systems of its own, which only root can mount. */
@Tag("long")
class HungDiskFaultTest extends ClusterTestBase {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String POINT = "{'points': [{'id': 1, 'vector': [1, 2]}]}";

  @Test
  void aHungDiskOnEitherSiteRejectsASwitchoverForGood() {
    var east = clusters.direct(1);
    var west = clusters.direct(1);
    var primary = east.peer(0);
    var standby = west.peer(0);
    start(primary, standby);
    start(standby, primary);
    primary.call("PUT", "/collections/c", "{'vectors': {'size': 2, 'distance': 'Dot'}}");
    standby.call("PUT", "/standby", "{'remote': 'other'}");
    awaitFollowing(west);

    hang(
        west,
        () -> {
          assertNamesDisk(standby.post("/standby/switchover", "{}"), 400);
          assertNamesDisk(standby.post("/standby/promote", "{}"), 400);
          assertNamesDisk(standby.post("/collections/c/snapshots", ""), 503);
        });
    awaitFollowing(west);
    hang(east, () -> assertNamesDisk(standby.post("/standby/switchover", "{}"), 400));
    awaitFollowing(west);

    assertThat(upsert(primary)).isEqualTo(200);
    assertThat(upsert(standby)).isEqualTo(403);
    assertThat(standby.post("/standby/switchover", "{}").status()).isEqualTo(200);
    assertThat(upsert(standby)).isEqualTo(200);
  }

  private static void start(Peer node, Peer other) {
    var _ = node.installDisk(SmallDisk.DEFAULT_SIZE);
    node.set("remotes.other.urls", other.process().url().toString());
    node.launchStandalone();
    node.process().awaitReady(LIMIT);
  }

  /** Runs the checks while the site knows that its disk hangs, and waits for its recovery. */
  private static void hang(LocalCluster site, Runnable checks) {
    var node = site.peer(0);
    var disk = node.disk().orElseThrow();
    disk.freeze();
    try {
      site.awaitTrue("a hung disk", () -> shows(node, "/issues", "DISK_STALLED"));
      checks.run();
    } finally {
      disk.thaw();
    }
    site.awaitTrue("a working disk", () -> !shows(node, "/issues", "DISK_STALLED"));
  }

  private static void awaitFollowing(LocalCluster site) {
    site.awaitTrue("a follower", () -> shows(site.peer(0), "/standby", "\"following\""));
  }

  private static boolean shows(Peer node, String path, String text) {
    return node.get(path).requireArrival().text().contains(text);
  }

  private static int upsert(Peer node) {
    return node.put("/collections/c/points?wait=true", POINT).status();
  }

  private static void assertNamesDisk(Response response, int status) {
    assertThat(response.text()).containsPattern("disk of peer \\d+ hangs");
    assertThat(response.status()).isEqualTo(status);
  }
}
