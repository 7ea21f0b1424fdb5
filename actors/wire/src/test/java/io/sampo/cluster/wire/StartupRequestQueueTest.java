package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StartupRequestQueueTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final StartupRequestQueue early = new StartupRequestQueue(3, 100);

  private CompletableFuture<Void> await(PeerRpcService service, int size) {
    return early.await(service, size).toCompletableFuture();
  }

  private void assertRejected(PeerRpcService service, int size) {
    var rejected = await(service, size);
    assertThat(rejected).isCompletedExceptionally();
    assertThatThrownBy(rejected::join).hasMessageContaining("not served yet");
  }

  @Test
  void requestsWaitForTheirOwnService() throws Exception {
    var one = await(PeerRpcService.SHARD, 1);
    var other = await(PeerRpcService.COPY, 1);

    early.begin(PeerRpcService.SHARD);

    one.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(other).isNotDone();
    await(PeerRpcService.SHARD, 1).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void theQueueIsBoundedByCountAndBytes() throws Exception {
    var first = await(PeerRpcService.SHARD, 60);
    assertRejected(PeerRpcService.SHARD, 41);
    var second = await(PeerRpcService.SHARD, 20);
    await(PeerRpcService.COPY, 20);
    assertRejected(PeerRpcService.SHARD, 0);

    early.begin(PeerRpcService.SHARD);
    first.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    second.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

    assertThat(await(PeerRpcService.COPY, 80)).isNotDone();
    assertRejected(PeerRpcService.COPY, 1);
  }
}
