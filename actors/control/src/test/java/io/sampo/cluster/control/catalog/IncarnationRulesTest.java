package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.resize;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard.Renewal;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IncarnationRulesTest {
  private static final ShardId SHARD = new ShardId(0);

  private static CatalogCommand renew(long peer, Renewal renewal) {
    var command = new CatalogCommand.ReviveShard(COLLECTION_ID, SHARD, new PeerId(peer), renewal);
    return CatalogCodec.read(
        CatalogCodec.write(command, CatalogCommand.class), CatalogCommand.class);
  }

  private static CatalogCommand promote(long peer, long lost) {
    return renew(peer, new Renewal.Promote(List.of(new PeerId(lost)), 0));
  }

  /** Returns the peers from 1 to 4 whose files of the given incarnation still count. */
  private static List<Long> keeping(CatalogState state, long incarnation) {
    var epochs = entry(state).epochsOf(SHARD);
    return LongStream.rangeClosed(1, 4)
        .filter(peer -> epochs.minIncarnation(new PeerId(peer)) <= incarnation)
        .boxed()
        .toList();
  }

  private static String error(CatalogState state, CatalogCommand command) {
    return CatalogStateMachine.decide(state, command, 1).rejection().orElseThrow().text();
  }

  @Test
  void aRestoreOutdatesDeadDroppedAndHalfFilledReplicas() {
    var recovery = new TransferEntry(7, 0, 1, 3, true, TransferMethod.WAL_DELTA);
    var state =
        after(
            with(List.of(Map.of(1L, ACTIVE, 2L, DEAD, 3L, PARTIAL)), List.of(recovery)),
            renew(1, new Renewal.Restore(0)));

    assertThat(entry(state).epochsOf(SHARD).incarnation()).isEqualTo(state.index());
    assertThat(keeping(state, 0)).containsExactly(1L);
    assertThat(entry(state).transfers()).isEmpty();
    assertThat(entry(state).stateAt(new PeerId(3), SHARD)).contains(DEAD);
    assertThat(
            CatalogCodec.read(
                CatalogCodec.write(entry(state), CollectionEntry.class), CollectionEntry.class))
        .isEqualTo(entry(state));
  }

  @Test
  void inSyncFilesCountThroughManyRestoresUntilTheyAreReplaced() {
    var state = with(List.of(Map.of(1L, ACTIVE, 2L, ACTIVE)), List.of());
    state = after(after(state, renew(1, new Renewal.Restore(0))), renew(2, new Renewal.Restore(0)));
    assertThat(keeping(state, 0)).containsExactly(1L, 2L);

    long replacedIn = state.index();
    state = after(state, renew(1, new Renewal.Restore(replacedIn)));

    assertThat(keeping(state, 0)).containsExactly(2L);
    assertThat(keeping(state, replacedIn)).containsExactly(1L, 2L);
  }

  @Test
  void aRecreationOutdatesAllReplicasAndNeedsALostShard() {
    var recreate = renew(2, new Renewal.Recreate(List.of(new PeerId(3))));
    var state = after(with(List.of(Map.of(1L, DEAD, 2L, DEAD, 3L, ACTIVE)), List.of()), recreate);

    assertThat(entry(state).shards().get(0)).isEqualTo(Map.of(1L, DEAD, 2L, PARTIAL, 3L, DEAD));
    assertThat(keeping(state, 0)).isEmpty();
    assertThat(error(with(List.of(Map.of(1L, ACTIVE)), List.of()), recreate)).contains("not lost");
  }

  @Test
  void onlyTheFirstOfTwoPromotionsSucceeds() {
    var state =
        after(with(List.of(Map.of(1L, ACTIVE, 2L, DEAD, 3L, DEAD)), List.of()), promote(2, 1));

    assertThat(entry(state).shards().get(0)).isEqualTo(Map.of(1L, DEAD, 2L, ACTIVE, 3L, DEAD));
    assertThat(keeping(state, 0)).containsExactly(2L);
    assertThat(error(state, promote(3, 1))).contains("in-sync replica on peer 2");
  }

  @Test
  void aDroppedReplicaCanBePromoted() {
    var state = after(CatalogFixtures.with(List.of(Map.of(1L, ACTIVE)), List.of()), promote(4, 1));

    assertThat(entry(state).shards().get(0)).isEqualTo(Map.of(1L, DEAD, 4L, ACTIVE));
    assertThat(entry(state).epochsOf(new ShardId(0)).minIncarnation(new PeerId(4))).isZero();
  }

  @Test
  void aPromotionWaitsForTheAbortOfAResharding() {
    var state = after(with(List.of(Map.of(1L, ACTIVE, 2L, DEAD)), List.of()), resize(1, 2));

    assertThat(error(state, promote(2, 1))).contains("Abort the resharding");
  }

  @Test
  void addedShardsGetAnIncarnationOnlyIfTheCommandIsFenced() {
    var state = CatalogFixtures.withShards(1);

    assertThat(entry(after(state, resize(1, 3))).epochs()).isEmpty();
    var fenced = entry(after(state, resize(1, 3, true)));
    assertThat(fenced.epochs()).containsOnlyKeys(1, 2);
    assertThat(fenced.epochsOf(new ShardId(2)).minIncarnation(new PeerId(1)))
        .isGreaterThan(state.index());
  }
}
