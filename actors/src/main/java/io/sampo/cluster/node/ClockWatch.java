package io.sampo.cluster.node;

import io.sampo.cluster.control.formation.PeerClocks;
import io.sampo.storage.model.PeerId;
import java.time.InstantSource;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs peers whose clocks are far from this one's. Runs on the heartbeat thread. */
final class ClockWatch implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);

  private final PeerClocks clocks;
  private final InstantSource clock;
  private final LongSupplier nanoTime;
  private Set<PeerId> reported = Set.of();

  ClockWatch(PeerClocks clocks, InstantSource clock, LongSupplier nanoTime) {
    this.clocks = clocks;
    this.clock = clock;
    this.nanoTime = nanoTime;
  }

  @Override
  public void run() {
    var skews = clocks.skews(clock.millis(), nanoTime.getAsLong());
    skews.forEach(
        (peer, ahead) -> {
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
