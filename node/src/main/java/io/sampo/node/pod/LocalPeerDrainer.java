package io.sampo.node.pod;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ClusterStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains the local peer during shutdown. It calls the cluster API in-process, so it needs no API
 * key or certificate.
 */
public record LocalPeerDrainer(ClusterApi cluster, Runnable closeClientPorts)
    implements ScaleDownPeerDrainer.Peer {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPeerDrainer.class);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public void disconnectClients() {
    closeClientPorts.run();
  }

  @Override
  public boolean drain() throws ExecutionException, TimeoutException, InterruptedException {
    var self = status().self();
    if (await(cluster.drainPeer(self, PROGRESS_INTERVAL))) {
      return true;
    }
    for (var drain : await(cluster.plan()).draining()) {
      if (drain.peerId() == self.value()) {
        LOG.info("Replicas left to move: {}", drain.replicasLeft());
        Optional.ofNullable(drain.error()).ifPresent(LOG::warn);
      }
    }
    return false;
  }

  @Override
  public void cancelDrain() throws ExecutionException, TimeoutException, InterruptedException {
    await(cluster.cancelDrain(status().self()));
  }

  private ClusterStatus status() {
    return cluster.status().orElseThrow();
  }

  private static <T> T await(CompletionStage<T> stage)
      throws ExecutionException, TimeoutException, InterruptedException {
    return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }
}
