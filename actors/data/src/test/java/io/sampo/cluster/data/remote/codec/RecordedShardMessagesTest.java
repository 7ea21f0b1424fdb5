package io.sampo.cluster.data.remote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.remote.codec.ReplicationCodec.Batch;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Result;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.recorded.GoldenFile;
import io.sampo.storage.model.PeerId;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordedShardMessagesTest {
  /** The replication results of two operations. */
  private record Results(Result first, Result second) {
    static Results of(List<Result> both) {
      return new Results(both.getFirst(), both.getLast());
    }
  }

  /** Moved points are recorded in CBOR, the form that they have after the deletion of a vector. */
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

  /** A peer of 0.6.0 sends a field {@code hops}, and omits some fields that are null. */
  @Test
  void readsAWriteOfThePreviousRelease() {
    var bytes =
        Base64.getMimeDecoder()
            .decode(
                """
                v2pjb2xsZWN0aW9uUAAAAAAAAAHW/////////iplc2hhcmQZAddpb3BlcmF0aW9uZcO8NDcya2xpbWl0TWlsbGlz
                GQHZY2Fza79hQGVXcml0ZWV3cml0Zb9hQGZQb2ludHNkcGFydL9hQGZEZWxldGVmcG9pbnRzv2FAY0lkc2NpZHOB
                GQHa/2hzaGFyZEtleb9ka2V5c4Flw7w0NzVoZmFsbGJhY2tlw7w0Nzb///9lYXdhaXT1aG9yZGVyaW5nZlNUUk9O
                R210aW1lb3V0TWlsbGlzGQHdZGhvcHMZAd5oaGFuZG92ZXK/ZWdpdmVyGQHfaWVuZE1pbGxpcxkB4P///w==
                """);

    var write = (ReplicationRequest.Write) ShardCodec.read(bytes, RequestEnvelope.class).ask();

    assertThat(write.timeoutMillis()).isEqualTo(477);
    assertThat(write.handover()).isEqualTo(new Handover(new PeerId(479), 480, null, null));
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
