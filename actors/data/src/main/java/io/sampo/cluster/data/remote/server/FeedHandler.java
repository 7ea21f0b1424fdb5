package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.cluster.data.remote.codec.FeedRequest;
import io.sampo.cluster.data.remote.codec.ReplicationCodec;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.wal.HistorySearch;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import java.util.HashMap;
import java.util.concurrent.CompletionStage;

/** Serves the {@link FeedRequest}s of other peers. Thread-safe and non-blocking. */
record FeedHandler(FeedPeer feed, PeerId self) {
  CompletionStage<ShardResponse> handle(ReplicaId id, FeedRequest<?> request, Reservation memory) {
    return switch (request) {
      case FeedRequest.GetHeads r -> r.respond(feed.heads(id.collection(), r.index(), r.shards()));
      case FeedRequest.AwaitChange r -> {
        var heads = new HashMap<ShardId, VersionVector>();
        r.heads()
            .forEach((shard, head) -> heads.put(new ShardId(shard), VersionVectorCodec.read(head)));
        yield r.respond(feed.awaitChange(id.collection(), r.index(), heads));
      }
      case FeedRequest.AwaitCommitted r -> r.respond(feed.awaitCommitted(id));
      case FeedRequest.SearchHistory r -> r.respond(search(id, r));
      case FeedRequest.ReadStamps r ->
          r.respond(
              feed.stamps(
                  id,
                  new FeedPeer.PointQuery(
                      r.incarnation(),
                      r.ring(),
                      VersionVectorCodec.read(r.required()),
                      FeedPeer.Selection.bare(r.ids())),
                  memory));
      case FeedRequest.ReadPoints r ->
          r.respond(
              feed.points(
                  id,
                  new FeedPeer.PointQuery(
                      r.incarnation(),
                      r.ring(),
                      VersionVectorCodec.read(r.required()),
                      r.selection()),
                  memory));
    };
  }

  private CompletionStage<ShardResponse.WalDelta> search(
      ReplicaId id, FeedRequest.SearchHistory request) {
    var query =
        new HistorySearch.Query(
            VersionVectorCodec.read(request.known()),
            VersionVectorCodec.read(request.wanted()),
            request.maxBytes(),
            request.maxPoints());
    return feed.history(id, query)
        .thenApply(
            found -> ReplicationCodec.write(new ReplicationCodec.Batch(id, self, 0, false, found)))
        .thenApply(batch -> new ShardResponse.WalDelta(batch, false, null, 0));
  }
}
