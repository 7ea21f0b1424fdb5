package io.sampo.node.pod;

import io.sampo.runtime.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains a stopping peer if its StatefulSet was scaled down. On a restart, or when all pods stop,
 * the peer keeps its replicas. The pod's termination grace period bounds the drain and its retries.
 */
public record ScaleDownPeerDrainer(Pod self, StatefulSet set, Ticker ticker) {
  private static final Logger LOG = LoggerFactory.getLogger(ScaleDownPeerDrainer.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /** How long a stopping peer retries an unreachable Kubernetes API. */
  private static final Duration API_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The operations that a scale-down needs on the peer that is shutting down. Methods block, with
   * timeouts.
   */
  public interface Peer {
    /** Closes the client ports and lets requests finish. */
    void disconnectClients();

    /** Starts or continues the drain; returns true once the peer has left its cluster. */
    boolean drain() throws ExecutionException, TimeoutException, InterruptedException;

    void cancelDrain() throws ExecutionException, TimeoutException, InterruptedException;
  }

  /** Drains the peer if a scale-down is removing its pod. Blocks until the peer may stop. */
  public void run(Peer peer) throws InterruptedException {
    if (!isScaledDown(false)) {
      return;
    }
    LOG.info("StatefulSet {} was scaled down; draining this peer", self.set());
    // Disconnect clients first. Kubernetes leaves their connections open, and this peer would
    // reject their requests once it has left the cluster.
    peer.disconnectClients();
    do {
      try {
        if (peer.drain()) {
          LOG.info("This peer is drained and has left the cluster");
          return;
        }
      } catch (ExecutionException | TimeoutException e) {
        LOG.warn("Failed to drain this peer; retrying: {}", e.toString());
      }
      ticker.sleep(RETRY_DELAY);
    } while (isScaledDown(true));
    cancel(peer);
  }

  private boolean isScaledDown(boolean ifUnreachable) throws InterruptedException {
    long startNanos = ticker.nanoTime();
    while (true) {
      try {
        var desired = set.desiredOrdinals();
        return !desired.isEmpty() && !desired.contains(self.ordinal());
      } catch (StatefulSet.InaccessibleException e) {
        LOG.warn(
            "Cannot read the StatefulSet, so this peer keeps its replicas: {}", e.getMessage());
        return false;
      } catch (IOException e) {
        if (ticker.nanoTime() - startNanos >= API_TIMEOUT.toNanos()) {
          LOG.warn("Cannot check for a scale-down: {}", e.getMessage());
          return ifUnreachable;
        }
        ticker.sleep(RETRY_DELAY);
      }
    }
  }

  private static void cancel(Peer peer) throws InterruptedException {
    try {
      peer.cancelDrain();
      LOG.info("Cancelled the drain, because the StatefulSet has changed again");
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("Failed to cancel the drain; it continues when this peer is back: {}", e.toString());
    }
  }
}
