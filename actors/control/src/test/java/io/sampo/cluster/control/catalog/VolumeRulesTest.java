package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.committed;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.cluster.control.catalog.CatalogFixtures.withShards;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.ShardingMethod;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VolumeRulesTest {
  private static final PeerId PEER = new PeerId(1);
  private static final ReplicaId FIRST = new ReplicaId(COLLECTION_ID, new ShardId(0));
  private static final ReplicaId SECOND = new ReplicaId(COLLECTION_ID, new ShardId(1));
  private static final CatalogCommand DELETE = new CatalogCommand.DeleteCollection("c");

  @Test
  void onlyTheLatestDeletionsAreRemembered() {
    var state = committed(withShards(1), DELETE);
    assertThat(Deletion.recordedIn(state, COLLECTION_ID))
        .singleElement()
        .matches(one -> one.covers(FIRST));

    for (int i = 0; i < Deletion.MAX_RECORDED; i++) {
      state =
          committed(
              CatalogFixtures.after(state, ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM)),
              DELETE);
    }

    assertThat(VolumeRules.keys(state, Deletion.PREFIX)).hasSize(Deletion.MAX_RECORDED);
    assertThat(Deletion.recordedIn(state, COLLECTION_ID)).isEmpty();
    assertThat(state.userMetadataBytes()).isZero();
  }

  @Test
  void manyArrivalsAreDroppedOverSeveralChanges() {
    int peers = VolumeRules.MAX_PRUNED + 10;
    var replicas =
        LongStream.rangeClosed(1, peers)
            .boxed()
            .collect(Collectors.toMap(peer -> peer, _ -> ACTIVE));
    var state = with(List.of(replicas), List.of());
    for (long peer : replicas.keySet()) {
      state = committed(state, Arrivals.report(state, new PeerId(peer), Map.of(FIRST, 7L)));
    }

    state = committed(state, DELETE);
    assertThat(VolumeRules.keys(state, Arrivals.PREFIX)).hasSize(10);

    state = committed(state, new CatalogCommand.SetKey("any", "1"));
    assertThat(VolumeRules.keys(state, VolumeRules.PREFIX))
        .allMatch(key -> key.startsWith(Deletion.PREFIX));
  }

  @Test
  void anArrivalGoesWithItsReplicaEvenIfItIsReportedLate() {
    var state = with(Collections.nCopies(2, Map.of(1L, ACTIVE, 2L, ACTIVE)), List.of());
    var report = Arrivals.report(state, PEER, Map.of(FIRST, 7L, SECOND, 8L));

    state =
        committed(
            committed(state, report),
            new CatalogCommand.DropReplica(COLLECTION_ID, FIRST.shard(), PEER));

    assertThat(Arrivals.reported(state, PEER, FIRST)).isZero();
    assertThat(Arrivals.reported(state, PEER, SECOND)).isEqualTo(8);
    assertThat(committed(state, report).keys()).isEqualTo(state.keys());
    assertThat(VolumeRules.keys(committed(state, DELETE), Arrivals.PREFIX)).isEmpty();
  }

  @Test
  void aPossibleLossGoesWithItsCollection() {
    var loss = new PossibleLoss(FIRST, "of a test");
    var state = committed(withShards(1), loss.record());
    assertThat(PossibleLoss.recordedIn(state)).containsExactly(loss);

    assertThat(PossibleLoss.recordedIn(committed(state, DELETE))).isEmpty();
  }
}
