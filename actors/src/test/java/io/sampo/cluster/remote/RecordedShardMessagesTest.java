package io.sampo.cluster.remote;

import io.sampo.cluster.recorded.Recording;
import io.sampo.cluster.remote.CopyCodec.Batch;
import io.sampo.cluster.remote.CopyCodec.Result;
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
    return WriteForms.isMoved(bytes) ? ShardCodec.writeCbor(request, RequestEnvelope.class) : bytes;
  }

  @Test
  void questionsAboutShardsAreAsReleased() {
    new Recording<>(
            "shard-question",
            RequestEnvelope.class,
            RecordedShardMessagesTest::encode,
            bytes -> ShardCodec.read(bytes, RequestEnvelope.class))
        .check();
  }

  @Test
  void answersAboutShardsAreAsReleased() {
    new Recording<>(
            "shard-answer",
            ShardResponse.class,
            answer -> ShardCodec.write(answer, ShardResponse.class),
            bytes -> ShardCodec.read(bytes, ShardResponse.class))
        .check();
  }

  @Test
  void operationsForOtherReplicasAreAsReleased() {
    new Recording<>("copy-question", Batch.class, CopyCodec::write, CopyCodec::batch).check();
  }

  @Test
  void whatBecameOfThemIsAsReleased() {
    new Recording<>(
            "copy-answer",
            Results.class,
            results -> CopyCodec.results(List.of(results.first(), results.second())),
            bytes -> Results.of(CopyCodec.results(bytes)))
        .check();
  }
}
