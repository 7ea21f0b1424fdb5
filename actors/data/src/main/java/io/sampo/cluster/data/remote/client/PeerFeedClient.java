package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.codec.FeedRequest;
import io.sampo.cluster.data.remote.codec.ReplicationCodec;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.wal.HistorySearch;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Reads the feed from another peer. */
public record PeerFeedClient(PeerShardRequestClient requests, PeerId peer) implements FeedPeer {
  /** The time for a request and its response, beyond what the peer may wait. */
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private static final ShardId ANY_SHARD = new ShardId(0);

  @Override
  public CompletionStage<Heads> heads(UUID collection, long index, List<ShardId> shards) {
    return ask(
        new ReplicaId(collection, ANY_SHARD),
        new FeedRequest.GetHeads(index, shards),
        CATALOG_TIMEOUT);
  }

  @Override
  public CompletionStage<Void> awaitChange(
      UUID collection, long index, Map<ShardId, VersionVector> heads) {
    var encoded = new HashMap<Integer, byte[]>();
    heads.forEach((shard, head) -> encoded.put(shard.value(), VersionVectorCodec.write(head)));
    return ask(
        new ReplicaId(collection, ANY_SHARD),
        new FeedRequest.AwaitChange(index, encoded),
        MAX_WAIT);
  }

  @Override
  public CompletionStage<Void> awaitCommitted(ReplicaId id) {
    return ask(id, new FeedRequest.AwaitCommitted(), READ_TIMEOUT);
  }

  @Override
  public CompletionStage<List<OperationLogged>> history(ReplicaId id, HistorySearch.Query query) {
    var request =
        new FeedRequest.SearchHistory(
            VersionVectorCodec.write(query.known()),
            VersionVectorCodec.write(query.wanted()),
            query.maxBytes(),
            query.maxPoints());
    return ask(id, request, READ_TIMEOUT)
        .thenApply(
            found -> ReplicationCodec.batch(Objects.requireNonNull(found.parcel())).operations());
  }

  @Override
  public CompletionStage<Points> points(ReplicaId id, PointQuery query, Reservation memory) {
    var request =
        new FeedRequest.ReadPoints(
            query.incarnation(),
            query.ring(),
            VersionVectorCodec.write(query.required()),
            query.selection());
    return ask(id, request, READ_TIMEOUT)
        .thenCompose(read ->
            memory
                .growAsync(read.points().stream().mapToLong(ResultHeapSizeEstimator::of).sum())
                .thenApply(_ -> read));
  }

  @Override
  public CompletionStage<List<ReplicatedPoint>> stamps(
      ReplicaId id, PointQuery query, Reservation memory) {
    var request =
        new FeedRequest.ReadStamps(
            query.incarnation(),
            query.ring(),
            VersionVectorCodec.write(query.required()),
            query.selection().ids());
    return ask(id, request, READ_TIMEOUT);
  }

  private <R> CompletionStage<R> ask(ReplicaId id, FeedRequest<R> request, Duration timeout) {
    return requests.ask(peer, id, request, "Changes", timeout.plus(MARGIN));
  }
}
