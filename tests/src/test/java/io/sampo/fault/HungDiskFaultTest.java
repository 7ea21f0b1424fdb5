package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import io.sampo.peers.SmallDisk;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests operations beside a hung disk. Uses file systems of its own, which only root can mount. */
@Timeout(600)
@Tag("long")
class HungDiskFaultTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String POINT = "{\"points\": [{\"id\": 1, \"vector\": [1, 2]}]}";

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aHungDiskOnEitherSiteRejectsASwitchoverForGood() throws Exception {
    try (var east = clusters.direct(1);
        var west = clusters.direct(1)) {
      var primary = east.peer(0);
      var standby = west.peer(0);
      start(primary, standby);
      start(standby, primary);
      primary.call(
          "PUT", "/collections/c", "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}", LIMIT);
      standby.call("PUT", "/standby", "{\"remote\": \"other\"}", LIMIT);
      awaitFollowing(west);

      hang(
          west,
          () -> {
            assertNamesDisk(send(standby, "POST", "/standby/switchover", "{}"), 400);
            assertNamesDisk(send(standby, "POST", "/standby/promote", "{}"), 400);
            assertNamesDisk(send(standby, "POST", "/collections/c/snapshots", ""), 503);
          });
      awaitFollowing(west);
      hang(east, () -> assertNamesDisk(send(standby, "POST", "/standby/switchover", "{}"), 400));
      awaitFollowing(west);

      assertThat(upsert(primary)).isEqualTo(200);
      assertThat(upsert(standby)).isEqualTo(403);
      assertThat(send(standby, "POST", "/standby/switchover", "{}").status()).isEqualTo(200);
      assertThat(upsert(standby)).isEqualTo(200);
    }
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
      site.awaitTrue("a hung disk", LIMIT, () -> shows(node, "/issues", "DISK_STALLED"));
      checks.run();
    } finally {
      disk.thaw();
    }
    site.awaitTrue("a working disk", LIMIT, () -> !shows(node, "/issues", "DISK_STALLED"));
  }

  private static void awaitFollowing(LocalCluster site) {
    site.awaitTrue("a follower", LIMIT, () -> shows(site.peer(0), "/standby", "\"following\""));
  }

  private static boolean shows(Peer node, String path, String text) {
    return send(node, "GET", path, "").text().contains(text);
  }

  private static int upsert(Peer node) {
    return send(node, "PUT", "/collections/c/points?wait=true", POINT).status();
  }

  private static RequestOutcome.Responded send(Peer node, String method, String path, String body) {
    var outcome = node.send(method, path, Optional.of(body), LIMIT);
    assertThat(outcome).as(path).isInstanceOf(RequestOutcome.Responded.class);
    return (RequestOutcome.Responded) outcome;
  }

  private static void assertNamesDisk(RequestOutcome.Responded response, int status) {
    assertThat(response.text()).containsPattern("disk of peer \\d+ hangs");
    assertThat(response.status()).isEqualTo(status);
  }
}
