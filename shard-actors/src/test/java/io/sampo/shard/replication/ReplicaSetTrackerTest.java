package io.sampo.shard.replication;

import static io.sampo.shard.replication.ThreeReplicas.OTHER;
import static io.sampo.shard.replication.ThreeReplicas.SELF;
import static io.sampo.shard.replication.ThreeReplicas.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionSettings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaSetTrackerTest {

  private final ThreeReplicas committed =
      new ThreeReplicas(ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
  private final ReplicaSetTracker sets = new ReplicaSetTracker(committed, SELF, true);

  @Test
  void aReplicaThatFailedIsNotUsedUntilItsStateIsChanged() {
    assertThat(sets.disable(SHARD, OTHER)).isTrue();
    committed.agree(ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.DEAD);
    assertThat(sets.of(SHARD).isEnabled(OTHER)).isFalse();
    committed.agree(ReplicaState.ACTIVE, ReplicaState.DEAD, ReplicaState.DEAD);
    assertThat(sets.of(SHARD).isEnabled(OTHER)).isTrue();
  }

  /** The heartbeat thread does this for every replica after a pause. */
  @Test
  void findsOtherReplicasWithoutBuildingTheReplicaSet() {
    int before = committed.shardReads();

    assertThat(sets.hasOthers(SHARD)).isTrue();

    assertThat(committed.shardReads()).isEqualTo(before);
  }

  @Test
  void aRecoveredDeadReplicaReenablesAllOthers() {
    assertThat(sets.disable(SHARD, OTHER)).isTrue();
    committed.agree(ReplicaState.DEAD, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
    assertThat(sets.disabled()).isEmpty();
    committed.agree(ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
    assertThat(sets.of(SHARD).isEnabled(OTHER)).isTrue();
  }

  @Test
  void aPeerWithoutAReplicaUsesTheLastOneAgain() {
    var outsider = new ReplicaSetTracker(committed, new PeerId(9), true);
    assertThat(outsider.disable(SHARD, OTHER)).isTrue();

    committed.agree(ReplicaState.DEAD, ReplicaState.ACTIVE, ReplicaState.DEAD);

    assertThat(outsider.of(SHARD).isEnabled(OTHER)).isTrue();
  }

  @Test
  void aFailedReplicaStaysDisabledWhenAMigrationStartsOrEnds() {
    sets.disable(SHARD, OTHER);
    for (var state : List.of(ReplicaState.RESHARDING_SCALE_DOWN, ReplicaState.ACTIVE)) {
      committed.agree(state, state, state);
      assertThat(sets.of(SHARD).isEnabled(OTHER)).as("%s", state).isFalse();
    }
  }

  /** A replica set computed concurrently with a replica's failure must not stay cached. */
  @ParameterizedTest
  @ValueSource(ints = 500)
  void aReplicaThatFailsWhileItsSetIsReadStaysUnused(int rounds) throws InterruptedException {
    var reads = new AtomicLong();
    var done = new AtomicBoolean();
    var reader =
        Thread.ofPlatform()
            .start(() -> {
              while (!done.get()) {
                sets.of(SHARD);
                reads.incrementAndGet();
              }
            });
    try {
      for (long index = 2; index < rounds; index++) {
        // A state change re-enables the failed replica and rebuilds its set.
        var other = index % 2 == 0 ? ReplicaState.ACTIVE_READ : ReplicaState.ACTIVE;
        committed.agree(ReplicaState.ACTIVE, other, ReplicaState.ACTIVE);
        assertThat(sets.disable(SHARD, OTHER)).isTrue();
        long begun = reads.get() + 2; // concurrent reads have finished by then
        while (reads.get() < begun) {
          LockSupport.parkNanos(1); // spinning would starve a reader on the same core
        }
        assertThat(sets.of(SHARD).isEnabled(OTHER)).as("round %d", index).isFalse();
      }
    } finally {
      done.set(true);
      reader.join();
    }
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(ints = 5_000)
  void aFailedReplicaStaysUnusedOverMoreRounds(int rounds) throws InterruptedException {
    aReplicaThatFailsWhileItsSetIsReadStaysUnused(rounds);
  }

  @Test
  void rejectsWritesOfAnEarlierEpoch() {
    committed.commit(0, new ShardLeader(SELF, 2), CollectionSettings.DEFAULTS);

    assertThat(sets.acceptsWrite(SHARD, OTHER, 1, 1)).isFalse();
    assertThat(sets.acceptsWrite(SHARD, OTHER, 3, 3)).as("a later leader").isTrue();
    assertThat(sets.acceptsWrite(SHARD, OTHER, 1, 0)).as("a plain write").isTrue();
  }

  @Test
  void mergesNothingFromAnEarlierIncarnation() {
    committed.commit(2, ShardLeader.NONE, CollectionSettings.DEFAULTS);

    assertThat(sets.acceptsWrite(SHARD, OTHER, 1, 0)).isFalse();
    assertThat(sets.acceptsCopy(SHARD, OTHER, 1)).isFalse();
    assertThat(sets.acceptsWrite(SHARD, OTHER, 2, 0)).isTrue();
    assertThat(sets.acceptsCopy(SHARD, OTHER, 2)).isTrue();
  }

  @Test
  void aLinearizableShardTakesNothingFromADeadReplicaOrWithoutAnEpoch() {
    committed.agree(ReplicaState.ACTIVE, ReplicaState.DEAD, ReplicaState.ACTIVE);
    assertThat(sets.acceptsCopy(SHARD, OTHER, 2)).isTrue();

    committed.commit(
        0,
        new ShardLeader(SELF, 3),
        new CollectionSettings(Map.of("sampo_consistency", "linearizable")));

    assertThat(sets.acceptsCopy(SHARD, OTHER, 3)).isFalse();
    assertThat(sets.acceptsWrite(SHARD, new PeerId(3), 3, 0)).isFalse();
  }

  @Test
  void whoIsSentNoWritesIsToldThatItIsDead() {
    assertThat(sets.treated(SHARD, OTHER)).contains(ReplicaState.ACTIVE);
    sets.disable(SHARD, OTHER);
    assertThat(sets.treated(SHARD, OTHER)).contains(ReplicaState.DEAD);
    committed.agree(ReplicaState.ACTIVE, ReplicaState.PARTIAL, ReplicaState.ACTIVE);
    assertThat(sets.treated(SHARD, OTHER)).contains(ReplicaState.PARTIAL);
    assertThat(sets.treated(SHARD, new PeerId(9))).isEmpty();
  }
}
