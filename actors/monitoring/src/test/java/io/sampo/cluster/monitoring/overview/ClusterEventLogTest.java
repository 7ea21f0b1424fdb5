package io.sampo.cluster.monitoring.overview;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.monitoring.ClusterEvent;
import io.sampo.cluster.api.monitoring.ClusterEvent.Kind;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.transfer.model.TransferMethod;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterEventLogTest {
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);
  private static final List<PeerId> BOTH = List.of(ONE, TWO);

  private CatalogState state =
      CatalogFixtures.with(List.of(Map.of(1L, ReplicaState.ACTIVE)), List.of());
  private final ClusterEventLog log =
      new ClusterEventLog(state, BOTH, InstantSource.fixed(Instant.EPOCH));

  private void apply(CatalogCommand command) {
    state = CatalogFixtures.after(state, command);
    log.observe(state, BOTH);
  }

  private long startTransfer(boolean copy) {
    apply(
        new CatalogCommand.StartTransfer(
            COLLECTION_ID, new ShardId(0), ONE, TWO, copy, TransferMethod.STREAM_RECORDS));
    return state.index();
  }

  private List<ClusterEvent.Change> changes() {
    return log.newestFirst().reversed().stream().map(ClusterEvent::change).toList();
  }

  @Test
  void describesAMove() {
    apply(new CatalogCommand.FinishTransfer(COLLECTION_ID, startTransfer(false)));
    assertThat(changes())
        .extracting(ClusterEvent.Change::message)
        .containsExactly(
            "Started moving shard 0 of c from peer 1 to peer 2 (stream_records)",
            "Shard 0 of c on peer 2 was added as Partial",
            "Finished moving shard 0 of c from peer 1 to peer 2 (stream_records)",
            "Shard 0 of c on peer 1 was removed",
            "Shard 0 of c on peer 2 is now Active");
  }

  @Test
  void warnsOfAnAbortedCopyAndItsDeadReplica() {
    apply(new CatalogCommand.AbortTransfer(COLLECTION_ID, startTransfer(true), "test"));
    assertThat(changes())
        .filteredOn(change -> change.severity() == ClusterEvent.Severity.WARNING)
        .extracting(ClusterEvent.Change::kind)
        .containsExactly(Kind.TRANSFER_ABORTED, Kind.REPLICA_CHANGED);
  }

  @Test
  void anAbortedReshardingIsNeitherFinishedNorAChangeOfSettings() {
    apply(CatalogFixtures.reshard(COLLECTION_ID, new UUID(1, 1), true, null, List.of(TWO)));
    apply(new CatalogCommand.AbortResharding(COLLECTION_ID, 0, "test"));
    assertThat(changes())
        .extracting(ClusterEvent.Change::kind)
        .containsExactly(
            Kind.RESHARDING_STARTED,
            Kind.REPLICA_ADDED,
            Kind.RESHARDING_ABORTED,
            Kind.REPLICA_REMOVED);
  }

  @Test
  void metadataIsAChangeOfSettingsOnlyIfItSetsOne() {
    apply(new CatalogCommand.UpdateCollection("c", CollectionDiff.ofMetadata(Map.of("rows", 7L))));
    assertThat(changes()).isEmpty();

    var setting = CollectionDiff.ofMetadata(Map.of(CollectionSetting.RECALL.key(), 0.9));
    apply(new CatalogCommand.UpdateCollection("c", setting));
    assertThat(changes())
        .extracting(ClusterEvent.Change::message)
        .containsExactly("Collection c has new settings");
  }

  @Test
  void reportsEachChangeOfThePeersOnce() {
    var healthy = new PeerLivenessSnapshot(BOTH, BOTH, Optional.of(ONE));
    var split = new PeerLivenessSnapshot(BOTH, List.of(ONE), Optional.empty());
    var alone = new PeerLivenessSnapshot(List.of(ONE), List.of(ONE), Optional.of(ONE));
    List.of(healthy, split, split, healthy, alone, healthy).forEach(log::observe);
    assertThat(changes())
        .extracting(ClusterEvent.Change::kind)
        .containsExactly(
            Kind.LEADER_CHANGED,
            Kind.PEER_DOWN,
            Kind.LEADER_LOST,
            Kind.PEER_UP,
            Kind.LEADER_CHANGED,
            Kind.PEER_REMOVED,
            Kind.PEER_JOINED);
  }

  @Test
  void aRemovedPeerReportsOnlyThatItHasLeft() {
    log.observe(new PeerLivenessSnapshot(BOTH, BOTH, Optional.empty()));
    log.observe(log.lastPeersWithout(ONE));
    log.observe(log.lastPeersWithout(ONE));
    assertThat(changes()).extracting(ClusterEvent.Change::kind).containsExactly(Kind.PEER_REMOVED);
  }

  @Test
  void dropsTheOldestEvents() {
    for (int i = 0; i < ClusterEventLog.CAPACITY; i++) {
      log.observe(CatalogState.EMPTY, BOTH);
      log.observe(state, BOTH);
    }
    assertThat(log.newestFirst()).hasSize(ClusterEventLog.CAPACITY);
    assertThat(log.newestFirst().getLast().id()).isEqualTo(ClusterEventLog.CAPACITY + 1);
  }
}
