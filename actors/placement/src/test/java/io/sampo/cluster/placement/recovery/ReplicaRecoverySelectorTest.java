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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class ReplicaRecoverySelectorTest {
  private static final Set<Long> ALL = Set.of(1L, 2L, 3L, 4L);

  @Test
  void theDeadReplicaComesBackFromTheFirstCompleteOneWhosePeerLives() {
    Map<Long, ReplicaState> replicas = Map.of(1L, PARTIAL, 2L, ACTIVE, 3L, ACTIVE, 4L, DEAD);
    assertThat(next(replicas, ALL, ALL)).contains(recover(2, 4));
    assertThat(next(replicas, Set.of(1L, 3L, 4L), ALL)).contains(recover(3, 4));
    assertThat(next(replicas, Set.of(1L, 4L), ALL)).isEmpty();
  }

  @Test
  void aPeerThatIsGoneOrPutOffKeepsNoOtherWaiting() {
    Map<Long, ReplicaState> replicas = Map.of(1L, DEAD, 2L, DEAD, 3L, ACTIVE);
    assertThat(next(replicas, ALL, ALL)).contains(recover(3, 1));
    assertThat(next(replicas, Set.of(2L, 3L), ALL)).contains(recover(3, 2));
    assertThat(next(replicas, ALL, Set.of(2L))).contains(recover(3, 2));
    assertThat(next(replicas, ALL, Set.of())).isEmpty();
  }

  @Test
  void whereOneSourceIsBusyAnotherIsTaken() {
    var state =
        with(
            List.of(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD), Map.of(1L, ACTIVE, 4L, PARTIAL)),
            List.of(new TransferEntry(7, 1, 1, 4, true, TransferMethod.WAL_DELTA)));
    assertThat(next(entry(state), ShardTransferSettings.DEFAULT, _ -> true, _ -> true))
        .contains(recover(2, 3));
    var wider = new ShardTransferSettings(1, 2, null);
    assertThat(next(entry(state), wider, _ -> true, _ -> true))
        .contains(
            new RecoverReplica(COLLECTION_ID, new ShardId(0), new PeerId(1), new PeerId(3), wider));
  }

  @Test
  void nothingIsAskedForWhereNothingIsDead() {
    assertThat(next(Map.of(1L, ACTIVE, 2L, PARTIAL), ALL, ALL)).isEmpty();
    assertThat(
            next(
                entry(with(List.of(), List.of())),
                ShardTransferSettings.DEFAULT,
                _ -> true,
                _ -> true))
        .isEmpty();
  }

  private static RecoverReplica recover(long from, long to) {
    return new RecoverReplica(
        COLLECTION_ID,
        new ShardId(0),
        new PeerId(from),
        new PeerId(to),
        ShardTransferSettings.DEFAULT);
  }

  private static Optional<RecoverReplica> next(
      Map<Long, ReplicaState> replicas, Set<Long> alive, Set<Long> mayBegin) {
    return next(
        entry(with(List.of(replicas), List.of())),
        ShardTransferSettings.DEFAULT,
        peer -> alive.contains(peer.value()),
        peer -> mayBegin.contains(peer.value()));
  }

  private static Optional<RecoverReplica> next(
      CollectionEntry entry,
      ShardTransferSettings policy,
      Predicate<PeerId> alive,
      Predicate<PeerId> mayBegin) {
    return ReplicaRecoverySelector.next(
        entry,
        new ShardId(0),
        (from, to) -> Optional.of(policy).filter(_ -> policy.allows(entry.transfers(), from, to)),
        alive,
        mayBegin);
  }
}
