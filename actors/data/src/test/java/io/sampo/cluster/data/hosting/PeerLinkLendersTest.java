package io.sampo.cluster.data.hosting;

import static io.sampo.cluster.data.hosting.PeerLinkLenders.rankBuilders;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerLinkLendersTest {
  private static final List<PeerId> HOLDERS = List.of(new PeerId(7), new PeerId(3), new PeerId(5));

  @Test
  void shardsTakeTurnsToBuildFirst() {
    assertThat(
            IntStream.range(-1, 2)
                .mapToObj(turn -> rankBuilders(HOLDERS, turn, _ -> true).getFirst()))
        .containsExactlyInAnyOrderElementsOf(HOLDERS);
  }

  @Test
  void theFailureOfAWaitingReplicaDoesNotChangeTheBuilder() {
    for (int turn = -6; turn < 6; turn++) {
      var ranked = rankBuilders(HOLDERS, turn, _ -> true);
      for (var failed : ranked.subList(1, ranked.size())) {
        assertThat(rankBuilders(HOLDERS, turn, peer -> !peer.equals(failed)))
            .startsWith(ranked.getFirst())
            .doesNotContain(failed);
      }
    }
  }
}
