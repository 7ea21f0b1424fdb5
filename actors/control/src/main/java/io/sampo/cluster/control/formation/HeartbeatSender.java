package io.sampo.cluster.control.formation;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this peer's heartbeats on a dedicated high-priority thread, so that they continue under
 * load.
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

  /** Starts sending; {@code beat} sends one round of heartbeats. */
  @SuppressWarnings("ThreadPriorityCheck") // heartbeats must continue while all cores are busy
  public HeartbeatSender(Runnable beat) {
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
