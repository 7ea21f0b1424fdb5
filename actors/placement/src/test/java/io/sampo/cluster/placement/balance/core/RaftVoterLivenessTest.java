package io.sampo.cluster.placement.balance.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import java.util.List;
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
  void theOnlyVoterNeedsALiveLearnerThatStays() {
    var alone = new RaftVoterLiveness(peers(1), peers(1));
    var followed = new RaftVoterLiveness(peers(1), peers(1, 2));

    assertThat(alone.allowRemoval(new PeerId(1), _ -> true)).isFalse();
    assertThat(followed.allowRemoval(new PeerId(1), peers(1, 3)::contains)).isFalse();
    assertThat(followed.allowRemoval(new PeerId(1), _ -> true)).isTrue();
  }

  @Test
  void aDrainedPeerThatIsDownDoesNotWaitForARemovalThatItBlocks() {
    var voters = new RaftVoterLiveness(peers(1, 2, 3), peers(1, 2));
    var begun = new BalanceStep.Remove(new PeerId(2), "drained");
    var down = new BalanceStep.Remove(new PeerId(3), "drained");

    assertThat(voters.safe(List.of(begun, down), peers(1, 3))).containsExactly(down);
  }

  @Test
  void aVoterThatIsAlreadyLeavingDoesNotCount() {
    var voters = new RaftVoterLiveness(peers(1, 2, 3, 4), peers(1, 2, 3));

    assertThat(voters.allowRemoval(new PeerId(2), _ -> true)).isTrue();
    assertThat(voters.allowRemoval(new PeerId(2), peers(1, 2, 4)::contains)).isFalse();
  }
}
