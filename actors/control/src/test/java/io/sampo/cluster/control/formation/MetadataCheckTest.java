package io.sampo.cluster.control.formation;

import static io.sampo.cluster.control.formation.MetadataCheck.NO_WITNESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.PeerHealth.Metadata;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MetadataCheckTest {
  private final MetadataCheck check = new MetadataCheck(Duration.ofMillis(1500), 0);
  private boolean hasLeader = true;
  private boolean raftWorks = true;
  private boolean diskWorks = true;
  private long index = 10;
  private long witnessedIndex = 10;
  private long nanos;

  private Metadata beat() {
    nanos += HeartbeatExchange.PERIOD.toNanos();
    return check.next(
        new MetadataCheck.Observation(
            hasLeader, raftWorks, diskWorks, index, index, witnessedIndex),
        nanos);
  }

  private Metadata after(int seconds) {
    for (int beats = 1; beats < 4 * seconds; beats++) {
      beat();
    }
    return beat();
  }

  @Test
  void aPeerThatIsCutOffFromTheLeaderIsBehindUntilItHasCaughtUp() {
    hasLeader = false;
    assertThat(after(4)).as("an election").isEqualTo(Metadata.CURRENT);
    assertThat(after(2)).isEqualTo(Metadata.BEHIND);

    witnessedIndex = 20;
    beat();
    hasLeader = true;
    index = 15;
    assertThat(beat()).isEqualTo(Metadata.BEHIND);

    index = 20;
    witnessedIndex = 21;
    assertThat(beat()).as("while the others move on").isEqualTo(Metadata.CURRENT);
  }

  @Test
  void aPartitionedPeerIsNeverBehind() {
    hasLeader = false;
    witnessedIndex = NO_WITNESS;

    assertThat(after(600)).isEqualTo(Metadata.NO_LEADER);
  }

  @Test
  void aPeerStaysBehindThroughAnElectionButNotThroughAPartition() {
    hasLeader = false;
    after(6);

    witnessedIndex = NO_WITNESS;
    assertThat(after(4)).isEqualTo(Metadata.BEHIND);
    assertThat(after(2)).isEqualTo(Metadata.NO_LEADER);
  }

  @Test
  void aSlowPeerIsCurrentWhileItAppliesAnything() {
    witnessedIndex = 1000;
    for (int round = 0; round < 20; round++) {
      index++;
      assertThat(after(5)).isEqualTo(Metadata.CURRENT);
    }
    assertThat(after(2)).isEqualTo(Metadata.BEHIND);
  }

  @Test
  void aPeerWithAHungDiskIsBehindAtTheFirstChangeThatItMisses() {
    diskWorks = false;
    assertThat(after(60)).isEqualTo(Metadata.CURRENT);

    witnessedIndex++;
    assertThat(beat()).isEqualTo(Metadata.BEHIND);
  }

  @Test
  void aFailedRaftMemberIsBehindOnlyBesideAWitness() {
    raftWorks = false;
    hasLeader = false;
    witnessedIndex = NO_WITNESS;
    assertThat(after(60)).isEqualTo(Metadata.FAILED);

    witnessedIndex = index + 1;
    assertThat(beat()).isEqualTo(Metadata.BEHIND);
  }

  @Test
  void aPauseOfTheProcessIsNoLag() {
    witnessedIndex++;
    beat();
    nanos += Duration.ofMinutes(1).toNanos();

    assertThat(beat()).isEqualTo(Metadata.CURRENT);
  }
}
