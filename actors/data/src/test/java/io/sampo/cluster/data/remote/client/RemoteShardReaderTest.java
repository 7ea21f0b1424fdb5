package io.sampo.cluster.data.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RemoteShardReaderTest {
  private static final List<PointId> IDS = List.of(PointId.num(7));
  private static final ShardReadRequest.Retrieve READ =
      new ShardReadRequest.Retrieve(IDS, PayloadSelector.ALL, VectorSelector.NONE);

  private final List<Duration> limits = new ArrayList<>();
  private final RemoteShardReader view =
      new RemoteShardReader((request, operation, limit, _) -> {
        assertThat(request)
            .isEqualTo(
                new ReadRequest.Read(
                    new ShardReadRequest.Retrieve(IDS, PayloadSelector.ALL, VectorSelector.NONE)));
        assertThat(operation).isEqualTo("Retrieve");
        limits.add(limit);
        return CompletableFuture.completedFuture(
            new ShardResponse.Records(
                List.of(new PointRecord(IDS.getFirst(), null, null, null, null))));
      });

  @Test
  void theOtherPeerIsGivenWhatIsLeftOfTheClientsTime() {
    var allowed = Duration.ofHours(1);

    var points = view.read(READ, Deadline.in("Retrieve", allowed)).toCompletableFuture();

    assertThat(points.join()).extracting(PointRecord::id).isEqualTo(IDS);
    assertThat(limits).singleElement().matches(limit -> limit.compareTo(allowed) <= 0);
    assertThat(limits.getFirst()).isGreaterThan(allowed.dividedBy(2));
  }

  @Test
  void timestampsAreRequestedById() {
    var states = List.of(ReplicatedPoint.of(IDS.getFirst(), PointWriteTimestamps.UNKNOWN));

    assertThat(readTimestamps(states).join())
        .extracting(ReplicatedPoint::stamps)
        .containsExactly(PointWriteTimestamps.UNKNOWN);
  }

  private static CompletableFuture<List<ReplicatedPoint>> readTimestamps(
      List<ReplicatedPoint> response) {
    return new RemoteShardReader(
            (request, _, _, _) -> {
              assertThat(request).isEqualTo(new ReadRequest.States(null, 0, IDS));
              var bytes = ShardCodec.write(new ShardResponse.States(response), ShardResponse.class);
              return CompletableFuture.completedFuture(ShardCodec.read(bytes, ShardResponse.class));
            })
        .read(
            ShardReadRequest.ReadPointStates.of(IDS), Deadline.in("Retrieve", Duration.ofHours(1)))
        .toCompletableFuture();
  }

  @Test
  void aReadWhoseTimeIsUpAsksNobody() {
    var over = new Deadline("Retrieve", Duration.ofSeconds(3), System.nanoTime() - 1);

    assertThat(view.read(READ, over).toCompletableFuture())
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(java.util.concurrent.ExecutionException.class)
        .withCauseInstanceOf(RejectedException.class);
    assertThat(limits).isEmpty();
  }
}
