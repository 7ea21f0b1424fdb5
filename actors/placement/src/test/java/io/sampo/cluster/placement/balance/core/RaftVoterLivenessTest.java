package io.sampo.cluster.placement.balance.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RaftVoterLivenessTest {
  private static Set<PeerId> peers(long... ids) {
    return LongStream.of(ids).mapToObj(PeerId::new).collect(Collectors.toSet());
  }

  @Test
  void aRemovalMustLeaveALiveMajorityOfVoters() {
    var voters = new RaftVoterLiveness(peers(1, 2, 3), peers(1, 2, 4));

    assertThat(voters.allowRemoval(new PeerId(2), _ -> true)).as("a live voter").isFalse();
    assertThat(voters.allowRemoval(new PeerId(3), _ -> true)).as("a dead voter").isTrue();
    assertThat(voters.allowRemoval(new PeerId(4), _ -> true)).as("a learner").isTrue();
  }

  @Test
  void aVoterThatIsAlreadyLeavingDoesNotCount() {
    var voters = new RaftVoterLiveness(peers(1, 2, 3, 4), peers(1, 2, 3));

    assertThat(voters.allowRemoval(new PeerId(2), _ -> true)).isTrue();
    assertThat(voters.allowRemoval(new PeerId(2), peers(1, 2, 4)::contains)).isFalse();
  }
}
