package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.data.feed.FeedPeer;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;

/** A call of a {@link FeedPeer}. Version vectors are encoded by {@code VersionVectorCodec}. */
public sealed interface FeedRequest<R> extends ShardRequest<R> {
  /** Requests the heads of several shards. The envelope's shard is ignored. */
  record GetHeads(long index, List<ShardId> shards) implements FeedRequest<FeedPeer.Heads> {}

  /** Waits for a change of several shards. The envelope's shard is ignored. */
  record AwaitChange(long index, Map<Integer, byte[]> heads) implements FeedRequest<Void> {}

  /** Waits until the replica's operations are committed. */
  record AwaitCommitted() implements FeedRequest<Void> {}

  /** Searches the peer's WAL. */
  record SearchHistory(byte[] known, byte[] wanted, long maxBytes, int maxPoints)
      implements FeedRequest<ShardResponse.WalDelta> {}

  /** Reads stored points. */
  record ReadPoints(long incarnation, long ring, byte[] required, FeedPeer.Selection selection)
      implements FeedRequest<FeedPeer.Points> {}

  /** Reads the stamps of points and tombstones. */
  record ReadStamps(long incarnation, long ring, byte[] required, List<PointId> ids)
      implements FeedRequest<List<ReplicatedPoint>> {}
}
