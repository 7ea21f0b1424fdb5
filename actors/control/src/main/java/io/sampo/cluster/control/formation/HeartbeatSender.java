package io.sampo.cluster.control.formation;

import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this peer's heartbeats and receives those of the others. Sending uses a dedicated
 * high-priority thread, so that heartbeats continue under load.
 */
public final class HeartbeatSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

  /**
   * The delay before an extra heartbeat is sent. All requests for an extra heartbeat during this
   * delay are coalesced.
   */
  private static final Duration COALESCE_DELAY = Duration.ofMillis(10);

  private final Semaphore earlyRequests = new Semaphore(0);
  private final Thread thread;

  /**
   * Starts sending and receiving heartbeats.
   *
   * @param beat sends one round of heartbeats
   */
  public static HeartbeatSender start(
      PeerNetwork network,
      HeartbeatExchange exchange,
      Runnable beat,
      InstantSource clock,
      LongSupplier nanoTime) {
    network.onMessage(
        PeerRpcService.HEARTBEAT,
        body -> exchange.receive(body, nanoTime.getAsLong(), clock.millis()));
    return new HeartbeatSender(beat);
  }

  @SuppressWarnings("ThreadPriorityCheck") // heartbeats must continue while all cores are busy
  private HeartbeatSender(Runnable beat) {
    thread =
        Thread.ofPlatform()
            .daemon()
            .name("sampo-heartbeats")
            .priority(Thread.MAX_PRIORITY)
            .start(() -> run(beat));
  }

  /**
   * Sends an extra heartbeat soon, so that other peers quickly learn this peer's new catalog index.
   * Thread-safe and non-blocking.
   */
  public void soon() {
    earlyRequests.release();
  }

  private void run(Runnable beat) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        beat.run();
      } catch (RuntimeException e) {
        LOG.error("Failed to send heartbeats; retrying", e);
      }
      try {
        if (earlyRequests.tryAcquire(HeartbeatExchange.PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
          Thread.sleep(COALESCE_DELAY);
          earlyRequests.drainPermits();
        }
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
