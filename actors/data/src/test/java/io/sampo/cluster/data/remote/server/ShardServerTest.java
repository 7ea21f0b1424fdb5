package io.sampo.cluster.data.remote.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.RequestEnvelope;
import io.sampo.cluster.data.routing.write.PointsMovedException;
import io.sampo.storage.model.RejectedException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ShardServerTest {
  private static final UUID COLLECTION = new UUID(1, 2);

  @Test
  void namesTheRequestAndShardOfATimeout() {
    assertThatThrownBy(() -> fail(new TimeoutException()))
        .cause()
        .isInstanceOf(RejectedException.class)
        .hasMessageEndingWith("Fence request for shard 3 of collection %s timed out", COLLECTION);
  }

  @Test
  void keepsOtherFailures() {
    var moved = new PointsMovedException();
    assertThatThrownBy(() -> fail(moved)).cause().isSameAs(moved);
  }

  private static void fail(Throwable failure) {
    var envelope = new RequestEnvelope(COLLECTION, 3, "", 1000, new ReplicationRequest.Fence(7));
    var response = CompletableFuture.failedFuture(failure).thenApply(value -> value);
    ShardServer.describeTimeout(envelope, response).toCompletableFuture().join();
  }
}
