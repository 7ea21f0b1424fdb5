package io.sampo.cluster.data.routing.write;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.AbortResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.EndResharding;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.VectorVersionRules;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReshardingWriteFenceTest {
  private static final ReplicaId SHARD = new ReplicaId(COLLECTION_ID, new ShardId(0));

  private final Catalog catalog =
      new Catalog(
          CatalogFixtures.with(List.of(Map.of(1L, ACTIVE), Map.of(1L, ACTIVE)), List.of()),
          SystemScheduler.INSTANCE);
  private final ReshardingWriteFence writeFence = new ReshardingWriteFence(catalog);

  private void agree(CatalogCommand command) {
    catalog.publish(CatalogFixtures.after(catalog.state(), command));
  }

  private void start(boolean up) {
    agree(CatalogFixtures.reshard(COLLECTION_ID, new UUID(1, 2), up, null, List.of(new PeerId(1))));
    catalog.publish(CatalogFixtures.opened(catalog.state()));
  }

  private ReshardingEntry running() {
    return Objects.requireNonNull(CatalogFixtures.entry(catalog.state()).resharding());
  }

  private void advance(ReshardingStage next) {
    agree(new AdvanceResharding(COLLECTION_ID, running().number(), running().since(), next));
  }

  private boolean admits(PointSelector points, long ring) {
    return writeFence.admits(
        SHARD, ShardWriteRequest.Points.of(new UpdateRequest.Delete(points, null), ring, null));
  }

  private PointSelector point(boolean moves) {
    var division = ReshardingHashRings.of(CatalogFixtures.entry(catalog.state())).orElseThrow();
    return new PointSelector.Ids(
        LongStream.range(0, 1000)
            .mapToObj(PointId::num)
            .filter(id -> division.moves(id) == moves)
            .limit(1)
            .toList());
  }

  @Test
  void aFallbackTakesNoWritesOfATenantThatIsLeavingOrHasLeft() {
    var tenant = new ShardKey.Name("tenant");
    var delete = new UpdateRequest.Delete(new PointSelector.Matching(Filter.ALL), null);
    var write = new ShardWriteRequest.Points(delete, null, null).withTarget(tenant);
    var keyed =
        new Catalog(
            CatalogFixtures.after(
                CatalogState.EMPTY, ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM)),
            SystemScheduler.INSTANCE);
    Consumer<CatalogCommand> commit =
        command -> keyed.publish(CatalogFixtures.after(keyed.state(), command));
    var fence = new ReshardingWriteFence(keyed);
    var peer = new PeerId(1);
    var placement = List.of(List.of(peer));
    commit.accept(new CatalogCommand.CreateShardKey("c", new ShardKey.Num(0), placement, ACTIVE));
    var fallback = CatalogFixtures.entry(keyed.state()).replica(new ShardId(1));
    assertThat(fence.admits(fallback, write)).isTrue();

    var from = ReplicaState.PARTIAL;
    commit.accept(new CatalogCommand.CreateShardKey("c", tenant, placement, from));
    assertThat(fence.admits(fallback, write)).isTrue();

    var shards = List.of(new ShardId(2));
    for (var to : List.of(ReplicaState.RECOVERY, ReplicaState.ACTIVE_READ, ACTIVE)) {
      commit.accept(
          new CatalogCommand.SetReplicaStates(fallback.collection(), shards, peer, from, to));
      assertThat(fence.admits(fallback, write)).as("%s", to).isFalse();
      assertThat(fence.admits(fallback, write.withTarget(null))).as("%s", to).isTrue();
      from = to;
    }
  }

  @Test
  void aStandbyAdmitsOnlyItsCurrentFollower() {
    var link = new StandbyLink(new UUID(5, 5), "east", List.of(), 1, null, null);
    var role = new StandbyRole(link.id(), new UUID(6, 6), StandbyRole.State.FOLLOWING, 1);
    var merge = new UpdateOperation.MergePoints(List.of());
    var follower = ShardWriteRequest.Mirrored.of(StandbyRules.term(link, role), 0, merge);
    agree(StandbyKey.LINK.set(link));
    agree(StandbyKey.role(COLLECTION_ID).set(role));

    assertThat(writeFence.admits(SHARD, follower)).isTrue();
    assertThat(writeFence.admits(SHARD, ShardWriteRequest.Mirrored.of(0, 0, merge))).isFalse();
    assertThat(admits(new PointSelector.Matching(Filter.ALL), 0)).isFalse();

    agree(StandbyKey.LINK.set(link.withTerm(2)));
    assertThat(writeFence.admits(SHARD, follower)).isFalse();

    agree(StandbyKey.LINK.remove());
    assertThat(writeFence.admits(SHARD, follower)).isFalse();
    assertThat(admits(new PointSelector.Matching(Filter.ALL), 0)).isTrue();
  }

  @Test
  void writesToPointsThatMoveWaitWhileTheseAreHandedOver() {
    var all = new PointSelector.Matching(Filter.ALL);
    start(true);
    var moving = point(true);
    var staying = point(false);
    assertThat(admits(moving, 0)).isTrue();
    assertThat(admits(all, 0)).isTrue();
    for (var stage :
        List.of(ReshardingStage.HANDING_OVER, ReshardingStage.READ_HASH_RING_COMMITTED)) {
      advance(stage);
      assertThat(admits(moving, 0)).as("%s", stage).isFalse();
      assertThat(admits(all, 0)).as("%s", stage).isFalse();
      assertThat(admits(staying, 0)).as("%s", stage).isTrue();
    }
    advance(ReshardingStage.WRITE_HASH_RING_COMMITTED);
    long ring = running().number();
    assertThat(admits(moving, ring)).isTrue();
    assertThat(admits(all, ring)).isTrue();
  }

  @Test
  void aWriteSplitByAStaleRingMustBeSplitAgain() {
    start(true);
    var staying = point(false);
    advance(ReshardingStage.HANDING_OVER);
    advance(ReshardingStage.READ_HASH_RING_COMMITTED);
    assertThat(admits(staying, running().number())).as("too early").isFalse();
    advance(ReshardingStage.WRITE_HASH_RING_COMMITTED);
    long ring = running().number();
    agree(new EndResharding(COLLECTION_ID, ring, Map.of()));
    assertThat(admits(staying, 0)).as("too late").isFalse();
    assertThat(admits(staying, ring)).isTrue();
  }

  @Test
  void copiesComeOnlyWhileTheirReshardingNeedsThem() {
    var stamp = new Stamp(new PeerId(1), 1, 1, 1);
    var copy = List.of(ReplicatedPoint.of(PointId.num(1), PointWriteTimestamps.put(stamp)));
    var gone = List.of(ReplicatedPoint.of(PointId.num(1), PointWriteTimestamps.deleted(stamp)));
    start(false);
    long number = running().number();
    assertThat(writeFence.admits(SHARD, new ShardWriteRequest.Moved(number, copy))).isTrue();
    assertThat(writeFence.admits(SHARD, new ShardWriteRequest.Moved(number - 1, copy))).isFalse();
    agree(new AbortResharding(COLLECTION_ID, 0, "test"));
    assertThat(writeFence.admits(SHARD, new ShardWriteRequest.Moved(number, copy))).isFalse();
    assertThat(writeFence.admits(SHARD, new ShardWriteRequest.Moved(number, gone))).isTrue();
  }

  @Test
  void rejectsCopiesThatWereReadBeforeAVectorWasDeleted() {
    var stamp = new Stamp(new PeerId(1), 1, 1, 1);
    var copy = List.of(ReplicatedPoint.of(PointId.num(1), PointWriteTimestamps.put(stamp)));
    start(false);
    long number = running().number();
    var state = catalog.state();
    var decision =
        CatalogStateMachine.decide(state, new CatalogCommand.DropVector("c", ""), Long.MAX_VALUE);
    catalog.publish(
        CatalogStateMachine.evolve(
            state, VectorVersionRules.record(state, decision.change(new UUID(3, 4)))));

    assertThat(writeFence.admits(SHARD, new ShardWriteRequest.Moved(number, copy))).isFalse();
    assertThat(
            writeFence.admits(
                SHARD, new ShardWriteRequest.Moved(number, copy, catalog.state().index())))
        .isTrue();
  }
}
