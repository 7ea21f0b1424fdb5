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

  private CompletableFuture<Void> await(Service service, int size) {
    return early.await(service, size).toCompletableFuture();
  }

  private void assertRejected(Service service, int size) {
    var rejected = await(service, size);
    assertThat(rejected).isCompletedExceptionally();
    assertThatThrownBy(rejected::join).hasMessageContaining("not served yet");
  }

  @Test
  void requestsWaitForTheirOwnService() throws Exception {
    var one = await(Service.SHARD, 1);
    var other = await(Service.COPY, 1);

    early.begin(Service.SHARD);

    one.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(other).isNotDone();
    await(Service.SHARD, 1).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void theQueueIsBoundedByCountAndBytes() throws Exception {
    var first = await(Service.SHARD, 60);
    assertRejected(Service.SHARD, 41);
    var second = await(Service.SHARD, 20);
    await(Service.COPY, 20);
    assertRejected(Service.SHARD, 0);

    early.begin(Service.SHARD);
    first.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    second.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

    assertThat(await(Service.COPY, 80)).isNotDone();
    assertRejected(Service.COPY, 1);
  }
}
