package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.ClusterView;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that separate processes form one cluster. */
@Tag("extended")
class FormationClusterTest extends ClusterTestBase {
  private static final String KEY = "/cluster/metadata/keys/made";

  @Test
  void threePeersBecomeOneClusterWithOneLeader() {
    isOneCluster(clusters.shared());
  }

  @Test
  @Tag("long")
  void fivePeersBecomeOneClusterWithOneLeader() {
    var cluster = fivePeers();
    cluster.start();

    isOneCluster(cluster);
    assertThat(cluster.leader()).as("a joining peer does not take over").isSameAs(cluster.peer(0));
  }

  /** If a new peer could vote at once and then stalled, it would block every commit. */
  @Test
  @Tag("long")
  void aNewlyJoinedPeerIsNotYetAVoter() {
    var cluster = clusters.direct(2);
    cluster.set("cluster.consensus.silence_limit_ms", "30000");
    cluster.peers().forEach(peer -> peer.start());
    var first = cluster.peer(0);
    assertThat(first.view().orElseThrow().peers()).hasSize(2);

    cluster.peer(1).pause();

    first.within(Duration.ofSeconds(15)).call("PUT", KEY + "?wait=true", "1");
    assertThat(first.get(KEY).toString()).contains("\"result\":1");
  }

  /** Starts more peers than the machine has CPUs, so that startup saturates all of them. */
  @Test
  @Tag("long")
  void theFirstPeerLeadsAllTheTimeWhileFourJoinAtOnce() {
    var cluster = fivePeers();
    var first = cluster.peer(0);
    first.start();
    long term = first.view().orElseThrow().term();
    cluster.peers().subList(1, 5).forEach(Peer::launch);
    cluster.awaitAgreement();
    assertThat(first.view().orElseThrow())
        .satisfies(view -> assertThat(view.role()).isEqualTo("Leader"))
        .satisfies(view -> assertThat(view.peers()).hasSize(5))
        .satisfies(view -> assertThat(view.term()).isEqualTo(term));
  }

  @Test
  @Tag("long")
  void peersMayStartBeforeTheOneTheyJoin() {
    var cluster = clusters.direct(3);
    cluster.peer(2).launch();
    cluster.peer(1).launch();
    cluster.awaitTrue("a joiner that listens", () -> cluster.peer(1).logs("bootstrap"));
    cluster.peer(0).launch();
    cluster.awaitHealth();
  }

  @Test
  @Tag("long")
  void aPeerJoinsLaterThroughAnyOfThem() {
    var cluster = clusters.started(3);
    var fourth = cluster.addJoining(cluster.peer(2).uri());
    fourth.start();
    cluster.awaitHealth();
    assertThat(cluster.peer(0).view().orElseThrow().peers()).hasSize(4);
  }

  /**
   * Five starting JVMs can keep the leader from a CPU for longer than the default silence limit. An
   * election is then correct, so the limit is raised to leave joining as the only cause of one.
   */
  private LocalCluster fivePeers() {
    return clusters.direct(5).set("cluster.consensus.silence_limit_ms", "10000");
  }

  private static void isOneCluster(LocalCluster cluster) {
    cluster.awaitHealth();
    var views = cluster.peers().stream().flatMap(peer -> peer.view().stream()).toList();
    assertThat(views).hasSameSizeAs(cluster.peers()).allMatch(ClusterView::voter);
    assertThat(views).filteredOn(view -> view.role().equals("Leader")).hasSize(1);
    assertThat(views.getFirst().peers().values())
        .containsExactlyInAnyOrderElementsOf(
            cluster.peers().stream().map(Peer::uri).map(uri -> uri + "/").toList());
  }
}
