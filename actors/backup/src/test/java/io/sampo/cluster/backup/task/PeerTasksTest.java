package io.sampo.cluster.backup.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PeerTasksTest {
  private static final PeerId SELF = new PeerId(1);
  private static final PeerCall<Boolean, Boolean> CALL =
      PeerTasks.call("task", Boolean.class, Boolean.class);

  private final PeerClient client = PeerClient.alone(SELF);
  private final PeerTasks peers =
      new PeerTasks(client, ClusterMembershipView.alone(SELF), SystemScheduler.INSTANCE);

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anInterruptEndsTheWaitForADiscardedTask() {
    client.serve(CALL, _ -> new CompletableFuture<>());
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> peers.await(SELF, CALL, true))
        .hasMessageContaining("this peer is stopping");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void aWaitFailsWithTheErrorOfItsTask() {
    var error = new IllegalStateException("broken");

    assertThatThrownBy(() -> PeerTasks.await(CompletableFuture.failedStage(error)))
        .isInstanceOf(CompletionException.class)
        .hasCause(error);
  }
}
