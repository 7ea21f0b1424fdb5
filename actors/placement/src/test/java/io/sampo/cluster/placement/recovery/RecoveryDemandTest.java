package io.sampo.cluster.placement.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.PeerClient;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecoveryDemandTest {
  private static final UUID COLLECTION = new UUID(1, 2);
  private static final PeerId SELF = new PeerId(1);

  private long nanos;
  private int broadcasts;
  private final RecoveryDemand demand =
      RecoveryDemand.start(PeerClient.alone(SELF), this::hosts, () -> nanos);

  private List<PeerId> hosts() {
    broadcasts++;
    return List.of();
  }

  private void report(int shard) {
    demand.report(new ReplicaId(COLLECTION, new ShardId(shard)));
  }

  @Test
  void aShardIsWantedWhileRequestsKeepFailingAndIsSentRarely() {
    for (int second = 0; second < 20; second++) {
      report(3);
      report(3);
      nanos += Duration.ofSeconds(1).toNanos();
    }
    assertThat(demand.of(COLLECTION)).containsExactly(new ShardId(3));
    assertThat(demand.of(new UUID(9, 9))).isEmpty();
    assertThat(broadcasts).isEqualTo(4);

    nanos += Duration.ofSeconds(10).toNanos();
    assertThat(demand.of(COLLECTION)).isEmpty();
  }

  @Test
  void theWantedShardsAreBounded() {
    IntStream.range(0, 10_000).forEach(this::report);

    assertThat(demand.of(COLLECTION)).hasSize(256);
  }

  @Test
  void theMessageIsAsRecorded() {
    var message = RecoveryDemand.WANT.request().write(new ReplicaId(COLLECTION, new ShardId(3)));

    assertThat(new String(message, UTF_8))
        .isEqualTo("{\"collection\":\"00000000-0000-0001-0000-000000000002\",\"shard\":3}");
  }
}
