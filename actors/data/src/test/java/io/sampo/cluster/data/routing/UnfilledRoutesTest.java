package io.sampo.cluster.data.routing;

import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.schema.CollectionSettings;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests which client requests have no route while a restore or fork fills what it has created. */
class UnfilledRoutesTest {
  private static final PeerId PEER = new PeerId(1);
  private static final RestoreEntry.Job JOB =
      new RestoreEntry.Job(new UUID(7, 7), new RestoreEntry.Source.Snapshot(), 0, 1);
  private static final RestoreEntry.Step PREPARING =
      new RestoreEntry.Step(PEER, RestoreStage.PREPARING, 0, 1);

  private CatalogState state = CatalogState.EMPTY;

  @Test
  void aCreatedCollectionIsClosedUntilItsRestoreOrARepetitionFinishes() {
    var creation = ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM);
    commit(new CatalogCommand.StartRestore(creation.uuid(), creation, JOB, PREPARING, null));
    commit(tenant(1).byRestore());
    assertClosed("c", 1, "collection c is being restored");
    assertThatThrownBy(() -> routes("c").readers(null)).hasMessageContaining("is being restored");

    advance(RestoreStage.FAILED);
    assertClosed("c", 1, "collection c is incomplete");
    start();
    assertClosed("c", 1, "collection c is being restored");

    advance(RestoreStage.FINISHED);
    assertOpen(1);
    start();
    assertOpen(1);
  }

  @Test
  void onlyTheKeysThatARestoreAddsAreClosed() {
    state = ShardKeyFixtures.withTenants(1);
    start();
    commit(tenant(2).byRestore());
    commit(tenant(3));
    commit(tenant(4).byRestore());
    advance(RestoreStage.FAILED);
    start();

    assertOpen(1);
    assertClosed("c", 2, "shard key 2 of collection c is being restored");
    assertOpen(3);
    assertClosed("c", 4, "shard key 4 of collection c is being restored");

    commit(new CatalogCommand.AbortRestore(entry(state).uuid()));
    assertOpen(2);
    start();
    assertOpen(4);
  }

  @Test
  void theErrorOfAnUnfinishedForkNamesIt() {
    state = ShardKeyFixtures.withTenants(1);
    commit(
        new CatalogCommand.StartFork(
            "b", new UUID(8, 8), entry(state).uuid(), null, 5, JOB.id(), PEER));

    assertClosed("b", 1, "collection b is being filled as a fork of c");
    assertOpen(1);
  }

  private static CatalogCommand.CreateShardKey tenant(int number) {
    return ShardKeyFixtures.tenant(number, ReplicaState.ACTIVE);
  }

  private void start() {
    commit(new CatalogCommand.StartRestore(entry(state).uuid(), null, JOB, PREPARING, null));
  }

  private void advance(RestoreStage stage) {
    var entry = entry(state);
    commit(
        new CatalogCommand.AdvanceRestore(
            entry.uuid(),
            entry.runningRestore().orElseThrow().since(),
            PREPARING.at(stage, 0),
            null));
  }

  private void commit(CatalogCommand command) {
    state = CatalogFixtures.after(state, command);
  }

  /** Returns the routes that a peer has after a restart, from the stored entry. */
  private CollectionRouting routes(String collection) {
    var stored = CatalogCodec.write(state.resolve(collection).orElseThrow(), CollectionEntry.class);
    return new CollectionRouting(
        CatalogCodec.read(stored, CollectionEntry.class),
        null,
        _ -> {
          throw new AssertionError("no shard is reached");
        },
        _ ->
            new ReplicaSet(
                PEER,
                new TreeMap<>(ReplicaSet.BY_ID),
                Set.of(),
                1,
                ShardLeader.NONE,
                CollectionSettings.DEFAULTS,
                Set.of()));
  }

  private static ShardKeySelector selector(int tenant) {
    return new ShardKeySelector(List.of(new ShardKey.Num(tenant)), null);
  }

  private void assertOpen(int tenant) {
    assertThat(routes("c").writers(selector(tenant))).hasSize(1);
    assertThat(routes("c").holders(selector(tenant), List.of())).isEmpty();
  }

  private void assertClosed(String collection, int tenant, String reason) {
    var routes = routes(collection);
    var selector = selector(tenant);
    for (var request :
        List.<ThrowingCallable>of(
            () -> routes.writers(selector),
            () -> routes.readers(selector),
            () -> routes.holders(selector, List.of(PointId.num(1))))) {
      assertThatThrownBy(request).hasMessageContaining("temporarily unavailable: " + reason);
    }
  }
}
