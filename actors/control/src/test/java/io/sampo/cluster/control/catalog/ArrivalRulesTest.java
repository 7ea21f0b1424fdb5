package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.ArrivalRules.Change.CAUGHT_UP;
import static io.sampo.cluster.control.catalog.ArrivalRules.Change.FILLED;
import static io.sampo.cluster.control.catalog.ArrivalRules.Change.SOURCE_REMOVED;
import static io.sampo.cluster.control.catalog.CatalogFixtures.committed;
import static io.sampo.cluster.control.catalog.CatalogFixtures.resharded;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.cluster.control.catalog.CatalogFixtures.withShards;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.INITIALIZING;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Finds the arrivals of peer 1. */
class ArrivalRulesTest {
  @Test
  void aNewShardBeginsEmpty() {
    assertThat(find(CatalogState.EMPTY, withShards(1))).isEmpty();
    assertThat(find(shard(Map.of(1L, INITIALIZING)), withShards(1))).isEmpty();
    assertThat(find(ShardKeyFixtures.withTenants(1), ShardKeyFixtures.withTenants(2))).isEmpty();
  }

  @Test
  void aMoveFillsItsTargetWhetherOrNotItsStartWasSeen() {
    assertThat(find(shard(Map.of(2L, ACTIVE)), withShards(1))).isEqualTo(Map.of(0, FILLED));
    for (var method : TransferMethod.values()) {
      assertThat(find(transfer(method, false), withShards(1))).isEqualTo(Map.of(0, FILLED));
    }
  }

  @Test
  void aRecoveryFromAWalOnlyCatchesUp() {
    var recovered = shard(Map.of(1L, ACTIVE, 2L, ACTIVE));

    assertThat(find(transfer(TransferMethod.WAL_DELTA, true), recovered))
        .isEqualTo(Map.of(0, CAUGHT_UP));
    assertThat(find(transfer(TransferMethod.SNAPSHOT, true), recovered))
        .isEqualTo(Map.of(0, FILLED));
    assertThat(find(recovered, withShards(1))).isEqualTo(Map.of(0, SOURCE_REMOVED));
  }

  @Test
  void aReshardingFillsOnlyTheShardsThatReceivePoints() {
    var two = withShards(2);
    var migrating = CatalogFixtures.opened(committed(two, CatalogFixtures.resize(2, 3, true)));

    assertThat(find(two, resharded(two, 3))).isEqualTo(Map.of(2, FILLED));
    assertThat(find(migrating, resharded(two, 3))).isEqualTo(Map.of(2, FILLED));
    assertThat(find(two, resharded(two, 1))).isEqualTo(Map.of(0, FILLED));
  }

  private static CatalogState shard(Map<Long, ReplicaState> replicas) {
    return with(List.of(replicas), List.of());
  }

  private static CatalogState transfer(TransferMethod method, boolean keepsSource) {
    return with(
        List.of(Map.of(1L, PARTIAL, 2L, ACTIVE)),
        List.of(new TransferEntry(1, 0, 2, 1, keepsSource, method)));
  }

  private static Map<Integer, ArrivalRules.Change> find(CatalogState before, CatalogState after) {
    return ArrivalRules.find(after.changesSince(before).getFirst(), new PeerId(1))
        .entrySet()
        .stream()
        .collect(Collectors.toMap(one -> one.getKey().shard().value(), Map.Entry::getValue));
  }
}
