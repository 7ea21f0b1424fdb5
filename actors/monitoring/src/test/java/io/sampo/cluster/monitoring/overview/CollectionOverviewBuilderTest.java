package io.sampo.cluster.monitoring.overview;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollectionOverviewBuilderTest {
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);
  private static final long STAYING_POINTS = 300;
  private static final CatalogState TWO_SHARDS =
      CatalogFixtures.with(
          List.of(
              Map.of(1L, ReplicaState.ACTIVE, 2L, ReplicaState.ACTIVE),
              Map.of(1L, ReplicaState.ACTIVE, 2L, ReplicaState.DEAD)),
          List.of());

  private static PeerStatsReport report(long... pointsByShard) {
    var replicas = new HashMap<Integer, PeerStatsReport.Replica>();
    for (long points : pointsByShard) {
      replicas.put(
          replicas.size(),
          new PeerStatsReport.Replica(
              new ShardStatusAndSize(Status.GREEN, points, 10 * points),
              STAYING_POINTS,
              false,
              3,
              "a reason"));
    }
    var unknown = PeerResources.Capacity.UNKNOWN;
    return new PeerStatsReport(
        new PeerResources(1, 0, unknown, unknown, unknown, 0, 0),
        Map.of(COLLECTION_ID, replicas),
        List.of(),
        List.of(),
        true,
        List.of(),
        List.of());
  }

  private static ShardStatusAndSize total(Set<PeerId> alive, Map<PeerId, PeerStatsReport> reports) {
    return new CollectionOverviewBuilder(CatalogFixtures.entry(TWO_SHARDS), alive, reports)
        .total(Set.of(0, 1));
  }

  private static CollectionOverview.Progress resharding(boolean up, PeerStatsReport report) {
    var before =
        CatalogFixtures.with(Collections.nCopies(2, Map.of(1L, ReplicaState.ACTIVE)), List.of());
    var entry =
        CatalogFixtures.entry(
            CatalogFixtures.after(
                before,
                CatalogFixtures.reshard(COLLECTION_ID, new UUID(1, 1), up, null, List.of(ONE))));
    return new CollectionOverviewBuilder(entry, Set.of(ONE), Map.of(ONE, report))
        .migrated(Objects.requireNonNull(entry.resharding()), Duration.ofSeconds(10));
  }

  @Test
  void countsOneServingReplicaPerShard() {
    assertThat(total(Set.of(ONE, TWO), Map.of(ONE, report(5, 7), TWO, report(5, 99))))
        .isEqualTo(new ShardStatusAndSize(Status.GREEN, 12, 120));
  }

  @Test
  void showsShardsAndAliasesOnlyWithTheRightsForThem() {
    var builder =
        new CollectionOverviewBuilder(
            CatalogFixtures.entry(TWO_SHARDS), Set.of(ONE), Map.of(ONE, report(5, 7)));
    var pointWriter = new Rights.PerCollection(Map.of("c", Rights.Level.POINTS), Map.of());

    var whole =
        builder.build(Rights.ALL, List.of("a"), Map.of(), Duration.ZERO).findFirst().orElseThrow();
    var restricted =
        builder.build(pointWriter, List.of("a"), Map.of(), Duration.ZERO).findFirst().orElseThrow();

    assertThat(whole.aliases()).containsExactly("a");
    assertThat(whole.shards().getLast().replicas())
        .containsExactly(
            new CollectionOverview.Replica(1, "Active", 7L, 70L, false, 3, "a reason"),
            new CollectionOverview.Replica(2, "Dead", null, null, false, 0, null));
    assertThat(restricted.pointsCount()).isEqualTo(12);
    assertThat(restricted.aliases()).isEmpty();
    assertThat(restricted.shards()).isEmpty();
  }

  @Test
  void aShardIsRedWithoutALiveReplicaAndGreyWithoutAReport() {
    assertThat(total(Set.of(TWO), Map.of(TWO, report(5, 99))).status()).isEqualTo(Status.RED);
    assertThat(total(Set.of(ONE, TWO), Map.of(TWO, report(5, 99))).status()).isEqualTo(Status.GREY);
  }

  @Test
  void estimatesTheRestOfAReshardingFromTheGrowthOfItsTargets() {
    assertThat(resharding(true, report(400, 400, 50)).etaSec()).isEqualTo(30.0);
    assertThat(resharding(false, report(400, 300)).etaSec()).isEqualTo(20.0);
    assertThat(resharding(true, report(400, 400, 0)).etaSec()).isNull();
    assertThat(resharding(true, report(300, 300)).total()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "3, 1"})
  void countsAMovingPointOnceInEveryStage(int from, int to) {
    var state =
        CatalogFixtures.opened(
            CatalogFixtures.after(
                CatalogFixtures.withShards(from), CatalogFixtures.resize(from, to)));
    for (var next :
        EnumSet.range(ReshardingStage.HANDING_OVER, ReshardingStage.WRITE_HASH_RING_COMMITTED)) {
      var now = Objects.requireNonNull(CatalogFixtures.entry(state).resharding());
      state =
          CatalogFixtures.after(
              state,
              new CatalogCommand.AdvanceResharding(COLLECTION_ID, now.number(), now.since(), next));
      var summarizer =
          new CollectionOverviewBuilder(
              CatalogFixtures.entry(state), Set.of(ONE), Map.of(ONE, report(800, 240, 260)));
      assertThat(summarizer.total(summarizer.entry().shards().keySet()))
          .as("%s", next)
          .isEqualTo(new ShardStatusAndSize(Status.GREEN, 800, 8000));
    }
  }
}
