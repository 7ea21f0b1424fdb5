package io.sampo.cluster.placement.recovery;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ShardRecoveryTrackerTest {
  private static final Set<Long> ALL = Set.of(1L, 2L, 3L, 4L);
  private static final Map<Long, ReplicaState> TWO_DEAD = Map.of(1L, DEAD, 2L, DEAD, 3L, ACTIVE);

  private final AtomicLong now = new AtomicLong();
  private Set<Long> alive = ALL;
  private final ShardRecoveryTracker tracker =
      new ShardRecoveryTracker(
          new ShardId(0),
          peer -> Optional.of(Duration.ZERO).filter(_ -> alive.contains(peer.value())),
          now::get);

  @Test
  void theDeadReplicaComesBackFromTheFirstCompleteOneWhosePeerLives() {
    Map<Long, ReplicaState> replicas = Map.of(1L, PARTIAL, 2L, ACTIVE, 3L, ACTIVE, 4L, DEAD);
    assertThat(next(replicas, ALL)).contains(recover(2, 4));
    assertThat(next(replicas, Set.of(1L, 3L, 4L))).contains(recover(3, 4));
    assertThat(next(replicas, Set.of(1L, 4L))).isEmpty();
  }

  @Test
  void aPeerThatIsGoneOrPutOffKeepsNoOtherWaiting() {
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 1));
    assertThat(next(TWO_DEAD, Set.of(2L, 3L))).contains(recover(3, 2));
    tracker.started(recover(3, 1));
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 2));
    tracker.started(recover(3, 2));
    assertThat(next(TWO_DEAD, ALL)).isEmpty();
  }

  @Test
  void theBackoffDoubles() {
    tracker.started(recover(3, 1));
    pass(Duration.ofMillis(500));
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 1));
    tracker.started(recover(3, 1));
    pass(Duration.ofMillis(500));
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 2));
    pass(Duration.ofMillis(500));
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 1));
  }

  @Test
  void theBackoffIsCappedAtThirtySeconds() {
    for (int i = 0; i < 100; i++) {
      tracker.started(recover(3, 1));
    }
    pass(Duration.ofSeconds(30));
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 1));
  }

  @Test
  void theBackoffEndsOnlyWhenTheReplicaIsInSync() {
    tracker.started(recover(3, 1));
    assertThat(next(Map.of(1L, PARTIAL, 3L, ACTIVE), ALL)).isEmpty();
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 2));
    assertThat(next(Map.of(1L, ACTIVE, 3L, ACTIVE), ALL)).isEmpty();
    assertThat(next(TWO_DEAD, ALL)).contains(recover(3, 1));
  }

  @Test
  void whereOneSourceIsBusyAnotherIsTaken() {
    var state =
        with(
            List.of(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD), Map.of(1L, ACTIVE, 4L, PARTIAL)),
            List.of(new TransferEntry(7, 1, 1, 4, true, TransferMethod.WAL_DELTA)));
    assertThat(next(entry(state), ShardTransferSettings.DEFAULT)).contains(recover(2, 3));
    var wider = new ShardTransferSettings(1, 2, null);
    assertThat(next(entry(state), wider))
        .contains(
            new RecoverReplica(COLLECTION_ID, new ShardId(0), new PeerId(1), new PeerId(3), wider));
  }

  @Test
  void nothingIsAskedForWhereNothingIsDead() {
    assertThat(next(Map.of(1L, ACTIVE, 2L, PARTIAL), ALL)).isEmpty();
    assertThat(next(entry(with(List.of(), List.of())), ShardTransferSettings.DEFAULT)).isEmpty();
  }

  private static RecoverReplica recover(long from, long to) {
    return new RecoverReplica(
        COLLECTION_ID,
        new ShardId(0),
        new PeerId(from),
        new PeerId(to),
        ShardTransferSettings.DEFAULT);
  }

  private Optional<RecoverReplica> next(Map<Long, ReplicaState> replicas, Set<Long> heard) {
    alive = heard;
    return next(entry(with(List.of(replicas), List.of())), ShardTransferSettings.DEFAULT);
  }

  private Optional<RecoverReplica> next(CollectionEntry entry, ShardTransferSettings policy) {
    tracker.follow(entry);
    pass(Duration.ofNanos(1)); // the heartbeats must be newer than the deaths
    return tracker.next(
        entry,
        (from, to) -> Optional.of(policy).filter(_ -> policy.allows(entry.transfers(), from, to)));
  }

  private void pass(Duration time) {
    now.addAndGet(time.toNanos());
  }
}
