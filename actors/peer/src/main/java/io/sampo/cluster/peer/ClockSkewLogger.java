package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.PeerClockSkewTracker;
import io.sampo.storage.model.PeerId;
import java.time.InstantSource;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs peers whose clocks are far from this one's. Runs on the heartbeat thread. */
final class ClockSkewLogger implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ClockSkewLogger.class);

  private final PeerClockSkewTracker clocks;
  private final InstantSource clock;
  private final LongSupplier nanoTime;
  private Set<PeerId> reported = Set.of();

  ClockSkewLogger(PeerClockSkewTracker clocks, InstantSource clock, LongSupplier nanoTime) {
    this.clocks = clocks;
    this.clock = clock;
    this.nanoTime = nanoTime;
  }

  @Override
  public void run() {
    var skews = clocks.skews(clock.millis(), nanoTime.getAsLong());
    skews.forEach((peer, ahead) -> {
      if (!reported.contains(peer)) {
        LOG.warn(
            "The clock of peer {} is {} s {} this peer's. Writes get their timestamps from the"
                + " median clock of the cluster until the clocks are synchronized",
            peer,
            ahead.abs().toSeconds(),
            ahead.isNegative() ? "behind" : "ahead of");
      }
    });
    reported = skews.keySet();
  }
}
