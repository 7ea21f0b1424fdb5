package io.sampo.extension;

import static io.sampo.extension.Requests.call;
import static io.sampo.extension.Requests.collections;
import static io.sampo.extension.Requests.createCollection;
import static io.sampo.extension.Requests.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.junit.Sampo;
import io.sampo.junit.SampoPeer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class FailoverTest {
  @RegisterExtension
  static final Sampo SAMPO =
      Sampo.cluster(3)
          .withScope(Sampo.Scope.CLASS)
          .withSetting("storage.collection.replication_factor", "3");

  @Test
  void aPausedLeaderIsReplacedAndCatchesUp() {
    var old = SAMPO.leader();
    createCollection(old, "birds");

    old.pause();
    var next = SAMPO.leader();
    call(
        next,
        "PUT",
        "/collections/birds/points?wait=true&timeout=100",
        "{'points': [{'id': 7, 'vector': [1, 2]}]}");
    old.resume();

    assertThat(next).isNotEqualTo(old);
    assertThat(get(old, "/collections/birds/points/7").path("id").asInt()).isEqualTo(7);
  }

  @Test
  void anUnknownPeerIsRejectedWithTheValidNumbers() {
    assertThatThrownBy(() -> SAMPO.peer(3))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("0 to 2");
  }

  @Test
  void resetRevivesAndEmptiesAClusterWithoutAMajority() {
    createCollection(SAMPO.peer(0), "birds");
    call(SAMPO.peer(2), "POST", "/collections/birds/snapshots", "");
    call(SAMPO.peer(1), "POST", "/backups", "");
    call(SAMPO.peer(0), "PUT", "/cluster/metadata/keys/owner?wait=true", "1");
    SAMPO.peer(1).pause();
    SAMPO.peer(2).kill();
    SAMPO.peer(0).restart();
    assertThatThrownBy(SAMPO::leader).hasMessageContaining("no leader");

    SAMPO.reset();

    assertThat(SAMPO.peers()).allMatch(SampoPeer::isRunning);
    assertThat(SAMPO.peers()).allSatisfy(peer -> assertThat(collections(peer)).isEmpty());
    createCollection(SAMPO.peer(2), "birds");
    assertThat(get(SAMPO.peer(2), "/collections/birds/snapshots")).isEmpty();
    assertThat(get(SAMPO.peer(2), "/backups")).isEmpty();
    assertThat(get(SAMPO.peer(2), "/cluster/metadata/keys")).isEmpty();
  }
}
