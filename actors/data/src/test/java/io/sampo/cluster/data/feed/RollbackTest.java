package io.sampo.cluster.data.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.VectorVersionRules;
import io.sampo.cluster.data.feed.Gap.Rollback;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the feed of a cluster that has returned to an older state. */
@Timeout(240)
class RollbackTest {
  private static final PeerId SELF = new PeerId(1);

  private CatalogState state = CatalogFixtures.withShards(2);
  private ScriptedPeer peer = new ScriptedPeer();
  private Function<Catalog, CompletionStage<?>> commit = CompletableFuture::completedFuture;
  private CatalogState savedState = state;
  private ScriptedPeer savedPeer = peer;
  private int starts = 1;
  private long tick;

  private ClusterFeed feed() {
    var catalog = new Catalog(state, SystemScheduler.INSTANCE);
    return new ClusterFeed(
        catalog,
        new CatalogBarrier(catalog, () -> commit.apply(catalog)),
        new FeedPeers(SELF, ClusterMembershipView.alone(SELF), _ -> peer),
        (_, _, _, _, _) -> List.of(),
        InstantSource.system(),
        SystemScheduler.INSTANCE,
        Runnable::run);
  }

  private FeedCursor head() {
    return FeedCursor.decode(feed().head(CatalogFixtures.entry(state).uuid(), null).encode());
  }

  private FeedResult read(FeedCursor cursor) {
    return feed().read(cursor, 1 << 20, Duration.ZERO);
  }

  private void assertGap(FeedCursor cursor, Rollback rollback) {
    assertThat(read(cursor))
        .isInstanceOfSatisfying(Gap.class, gap -> assertThat(gap.rollback()).isEqualTo(rollback));
  }

  private void copyVolume() {
    savedState = state;
    savedPeer = peer.copy();
  }

  private void rollBack() {
    state = savedState;
    peer = savedPeer;
    starts++;
    tick = 0;
  }

  private void write(int shard) {
    peer.log(shard, new Stamp(SELF, starts, ++tick, tick), List.of());
  }

  private void changeOtherMetadata(int times) {
    for (int i = 0; i < times; i++) {
      state = CatalogFixtures.after(state, new CatalogCommand.SetKey("k", "1"));
    }
  }

  private void changeVectors(CatalogCommand command) {
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    var change =
        new CatalogChange(
            new UUID(0, state.index()), decision.events(), new CommandOutcome(true, null));
    state = CatalogStateMachine.evolve(state, VectorVersionRules.record(state, change));
  }

  private void replaceShard(int shard) {
    state =
        CatalogStateMachine.evolve(
            state,
            new CatalogEvent.IncarnationRaised(state.index() + 1, "c", shard, new TreeMap<>()));
  }

  private void createKey(int number) {
    var key =
        ShardKeyFixtures.key(new ShardKey.Num(number), ReplicaState.ACTIVE, List.of(List.of(1)));
    state = CatalogFixtures.after(state, key);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 9})
  void lostWritesAreAGapWhereverTheIndexAndTheLogAreNow(int laterChanges) {
    write(0);
    copyVolume();
    write(0);
    changeOtherMetadata(3);
    var cursor = head();

    rollBack();
    for (int i = 0; i < laterChanges; i++) {
      changeOtherMetadata(1);
      write(0);
    }

    assertGap(cursor, Rollback.WRITES);
    assertThat(read(head())).isInstanceOf(FeedResult.Page.class);
  }

  @Test
  void aLostIndexAloneLosesNoWrite() {
    write(0);
    copyVolume();
    changeOtherMetadata(1);
    var cursor = head();

    rollBack();

    assertGap(cursor, Rollback.METADATA);
  }

  @Test
  void aPeerThatLagsIsNotRolledBack() {
    copyVolume();
    changeOtherMetadata(1);
    var cursor = head();
    var committed = state;
    rollBack();

    commit = _ -> CompletableFuture.failedFuture(new TimeoutException());
    assertThatThrownBy(() -> read(cursor)).hasMessageContaining("lacks current metadata");

    commit = catalog -> CompletableFuture.runAsync(() -> catalog.publish(committed), Runnable::run);
    assertThat(read(cursor)).isInstanceOf(FeedResult.Page.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostShardKeyIsNotADeletedOne(boolean isIdReused) {
    state = ShardKeyFixtures.withTenants(0);
    createKey(1);
    copyVolume();
    createKey(2);
    var shard = CatalogFixtures.entry(state).lastKeyed();
    write(shard);
    var cursor = head();

    rollBack();
    if (isIdReused) {
      createKey(3);
    }
    changeOtherMetadata(9);

    assertGap(cursor, Rollback.WRITES);
  }

  @Test
  void aLostRestoreIsNotANewOne() {
    copyVolume();
    replaceShard(1);
    var cursor = head();
    replaceShard(1);
    assertGap(cursor, Rollback.NONE);

    rollBack();
    changeOtherMetadata(9);

    assertGap(cursor, Rollback.WRITES);
  }

  @Test
  void aLostDeletionOfAVectorIsAGap() {
    var vector = new NewVector.Dense(2, Distance.DOT, false, null);
    changeVectors(new CatalogCommand.CreateVector("c", "v", vector));
    var before = head();
    copyVolume();
    changeVectors(new CatalogCommand.DropVector("c", "v"));
    var cursor = head();
    assertThat(read(before)).isInstanceOf(FeedResult.Page.class);

    rollBack();
    changeOtherMetadata(9);

    assertGap(cursor, Rollback.METADATA);
    assertThat(read(before)).isInstanceOf(FeedResult.Page.class);
  }

  @Test
  void theRestoreOfOneShardDoesNotHideTheLostWritesOfAnother() {
    copyVolume();
    write(1);
    var cursor = head();

    rollBack();
    replaceShard(0);

    assertGap(cursor, Rollback.WRITES);
  }

  @Test
  void aWriteThatWasLostWithADroppedReplicaIsNoRollback() {
    copyVolume();
    peer.log(0, new Stamp(new PeerId(2), 1, 1, 1), List.of());
    var cursor = head();

    peer = savedPeer;

    assertGap(cursor, Rollback.NONE);
  }

  @Test
  void aReplicaThatWasDroppedAndAddedAgainIsNoRollback() {
    write(0);
    write(0);
    var cursor = head();

    peer.discard(new Stamp(SELF, starts, tick, tick));

    assertGap(cursor, Rollback.NONE);
  }

  @Test
  void aDroppedReplicaDoesNotHideALaterRollback() {
    write(0);
    var dropped = new Stamp(SELF, starts, tick, tick);
    copyVolume();
    starts++;
    tick = 0;
    write(0);
    var cursor = head();

    rollBack();
    peer.discard(dropped);

    assertGap(cursor, Rollback.WRITES);
  }
}
