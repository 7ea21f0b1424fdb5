package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.data.remote.codec.ReplicationCodec.Batch;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Result;
import io.sampo.cluster.recorded.GoldenFile;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordedShardMessagesTest {
  /** The replication results of two operations. */
  private record Results(Result first, Result second) {
    static Results of(List<Result> both) {
      return new Results(both.getFirst(), both.getLast());
    }
  }

  /** Moved points are recorded in CBOR, which efaf6ca sends until it knows the peer's version. */
  private static byte[] encode(RequestEnvelope request) {
    var bytes = ShardCodec.write(request, RequestEnvelope.class);
    return WriteCodec.isMoved(bytes) ? ShardCodec.writeCbor(request, RequestEnvelope.class) : bytes;
  }

  @Test
  void requestsAboutShardsAreAsReleased() {
    new GoldenFile<>(
            "shard-question",
            RequestEnvelope.class,
            RecordedShardMessagesTest::encode,
            bytes -> ShardCodec.read(bytes, RequestEnvelope.class))
        .check();
  }

  @Test
  void answersAboutShardsAreAsReleased() {
    new GoldenFile<>(
            "shard-answer",
            ShardResponse.class,
            response -> ShardCodec.write(response, ShardResponse.class),
            bytes -> ShardCodec.read(bytes, ShardResponse.class))
        .check();
  }

  @Test
  void operationsForOtherReplicasAreAsReleased() {
    new GoldenFile<>("copy-question", Batch.class, ReplicationCodec::write, ReplicationCodec::batch)
        .check();
  }

  @Test
  void replicationResultsAreAsReleased() {
    new GoldenFile<>(
            "copy-answer",
            Results.class,
            results -> ReplicationCodec.results(List.of(results.first(), results.second())),
            bytes -> Results.of(ReplicationCodec.results(bytes)))
        .check();
  }
}
