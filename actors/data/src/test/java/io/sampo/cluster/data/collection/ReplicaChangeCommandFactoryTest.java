package io.sampo.cluster.data.collection;

import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.Abort;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.CopyPoints;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.Drop;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.Restart;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.Transfer;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.TransferRoute;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaChangeCommandFactoryTest {
  private static final List<PeerId> KNOWN = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
  private static final ShardKey LARGE = new ShardKey.Name("large");
  private static final CollectionEntry ENTRY =
      CatalogFixtures.entry(CatalogFixtures.with(List.of(Map.of(1L, ACTIVE, 2L, DEAD)), List.of()));

  @Test
  void aReplicaThatIsThereGetsWhatItLacksFromTheLog() {
    assertThat(plan(new Transfer(route(0, 1, 2), true, TransferMethod.WAL_DELTA)))
        .isEqualTo(start(2, true, TransferMethod.WAL_DELTA));
  }

  @Test
  void allElseGetsFilesUnlessPointsAreAskedFor() {
    for (var method :
        new TransferMethod[] {null, TransferMethod.WAL_DELTA, TransferMethod.SNAPSHOT}) {
      assertThat(plan(new Transfer(route(0, 1, 3), false, method)))
          .isEqualTo(start(3, false, TransferMethod.SNAPSHOT));
    }
    assertThat(plan(new Transfer(route(0, 1, 3), false, TransferMethod.STREAM_RECORDS)))
        .isEqualTo(start(3, false, TransferMethod.STREAM_RECORDS));
  }

  @Test
  void pointsGoFromTheShardOfOneKeyToThatOfAnother() {
    var shards = List.of(Map.of(1L, ACTIVE, 2L, ACTIVE), Map.of(2L, PARTIAL), Map.of(1L, ACTIVE));
    var spread = CatalogFixtures.entry(CatalogFixtures.with(shards, List.of()));
    var keyed =
        new CollectionEntry(
            "c",
            spread.uuid(),
            spread.config(),
            Map.of(),
            spread.shards(),
            List.of(),
            List.of(
                new ShardKeyEntry(ShardKeyFixtures.A, List.of(0)),
                new ShardKeyEntry(ShardKeyFixtures.SEVEN, List.of(1)),
                new ShardKeyEntry(LARGE, List.of(2, 3))),
            3);
    assertThat(plan(keyed, new CopyPoints(ShardKeyFixtures.A, ShardKeyFixtures.SEVEN, Filter.ALL)))
        .as("from the replica that is on the target's peer")
        .isEqualTo(
            new CatalogCommand.CopyPoints(
                CatalogFixtures.COLLECTION_ID,
                new ShardId(0),
                new PeerId(2),
                new ShardId(1),
                new PeerId(2),
                ShardCodec.writeFilter(Filter.ALL)));
    rejects(keyed, ShardKeyFixtures.A, new ShardKey.Name("x"), "Sharding key \"x\" does not exist");
    rejects(keyed, LARGE, ShardKeyFixtures.A, "\"large\" has 2 shards");
    rejects(keyed, ShardKeyFixtures.SEVEN, ShardKeyFixtures.A, "\"a\" has 2 replicas");
  }

  private static void rejects(CollectionEntry entry, ShardKey from, ShardKey to, String text) {
    assertThatThrownBy(() -> plan(entry, new CopyPoints(from, to, Filter.ALL)))
        .hasMessageContaining(text);
  }

  @Test
  void theShardIsLookedForBeforeThePeers() {
    rejects(route(7, 8, 9), null, "Bad request: Shard 7 of c does not exist");
    rejects(route(0, 1, 9), null, "Bad request: Peer 9 does not exist");
    rejects(route(0, 8, 2), null, "Bad request: Peer 8 does not exist");
  }

  @Test
  void onlyReshardingFeedsAnotherShard() {
    rejects(
        new TransferRoute(new ShardId(0), new ShardId(1), new PeerId(1), new PeerId(1)),
        null,
        "Bad request: Target shard 1 can only be set for ReshardingStreamRecords or filtered"
            + " streaming records transfers");
    rejects(
        route(0, 1, 2),
        TransferMethod.RESHARDING_STREAM_RECORDS,
        "Wrong input: can't start resharding transfer, because resharding is not in progress");
  }

  @Test
  void aTransferIsFoundByItsSourceAndTarget() {
    var busy =
        CatalogFixtures.entry(
            CatalogFixtures.with(
                List.of(Map.of(1L, ACTIVE, 2L, PARTIAL)),
                List.of(new TransferEntry(17, 0, 1, 2, true, TransferMethod.STREAM_RECORDS))));
    assertThat(plan(busy, new Abort(route(0, 1, 2))))
        .isEqualTo(
            new CatalogCommand.AbortTransfer(CatalogFixtures.COLLECTION_ID, 17, "user request"));
    assertThat(plan(busy, new Restart(route(0, 1, 2), TransferMethod.WAL_DELTA)))
        .isEqualTo(
            new CatalogCommand.ReplaceTransfer(
                CatalogFixtures.COLLECTION_ID, 17, TransferMethod.WAL_DELTA));
    assertThatThrownBy(() -> plan(busy, new Restart(route(0, 1, 2), TransferMethod.STREAM_RECORDS)))
        .hasMessage(
            "Bad request: Cannot restart transfer for shard 0 from 1 to 2, its configuration did"
                + " not change");
    for (var change :
        List.of(new Abort(route(0, 1, 3)), new Restart(route(0, 1, 3), TransferMethod.WAL_DELTA))) {
      assertThatThrownBy(() -> plan(busy, change))
          .hasMessage("Not found: Shard transfer 1 -> 3 for collection c:0 does not exist");
    }
  }

  @Test
  void aReplicaIsDroppedAlsoWhereThePeerIsGone() {
    var lost =
        CatalogFixtures.entry(
            CatalogFixtures.with(List.of(Map.of(1L, ACTIVE, 9L, DEAD)), List.of()));
    assertThat(plan(lost, new Drop(new ShardId(0), new PeerId(9))))
        .isEqualTo(
            new CatalogCommand.DropReplica(
                CatalogFixtures.COLLECTION_ID, new ShardId(0), new PeerId(9)));
    assertThatThrownBy(() -> plan(lost, new Drop(new ShardId(0), new PeerId(8))))
        .hasMessage("Bad request: Peer 8 does not exist");
    assertThatThrownBy(() -> plan(lost, new Drop(new ShardId(4), new PeerId(8))))
        .hasMessage("Bad request: Shard 4 of c does not exist");
  }

  private static void rejects(TransferRoute route, @Nullable TransferMethod method, String text) {
    assertThatThrownBy(() -> plan(new Transfer(route, true, method))).hasMessage(text);
  }

  private static CatalogCommand plan(ReplicaChangeRequest change) {
    return plan(ENTRY, change);
  }

  private static CatalogCommand plan(CollectionEntry entry, ReplicaChangeRequest change) {
    return ReplicaChangeCommandFactory.command(entry, change, KNOWN, _ -> true);
  }

  private static TransferRoute route(int shard, long from, long to) {
    return new TransferRoute(new ShardId(shard), null, new PeerId(from), new PeerId(to));
  }

  private static CatalogCommand start(long to, boolean sync, TransferMethod method) {
    return new CatalogCommand.StartTransfer(
        CatalogFixtures.COLLECTION_ID,
        new ShardId(0),
        new PeerId(1),
        new PeerId(to),
        sync,
        method,
        true);
  }
}
