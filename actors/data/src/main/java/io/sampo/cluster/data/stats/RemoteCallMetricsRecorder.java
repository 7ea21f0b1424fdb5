package io.sampo.cluster.data.stats;

import io.sampo.cluster.api.requests.DurationRecorder;
import io.sampo.cluster.api.requests.LatencyStats;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Records the latency and outcome of reads and updates on remote replicas. Thread-safe. */
public final class RemoteCallMetricsRecorder {
  private record Remote(ReplicaId replica, PeerId peer) {}

  /** The call statistics of one remote replica. */
  public record Calls(LatencyStats searches, LatencyStats updates) {}

  private record Recorders(DurationRecorder searches, DurationRecorder updates) {}

  private final Map<Remote, Recorders> recorders = new ConcurrentHashMap<>();
  private final InstantSource clock;
  private final LongSupplier nanoTime;

  public RemoteCallMetricsRecorder(InstantSource clock, LongSupplier nanoTime) {
    this.clock = clock;
    this.nanoTime = nanoTime;
  }

  /** A call in flight. */
  @FunctionalInterface
  public interface Running {
    /** Records the end of the call; the argument is true on success. */
    void end(boolean succeeded);
  }

  /** Starts timing a read. */
  public Running search(PeerId peer, ReplicaId replica) {
    return begin(of(peer, replica).searches());
  }

  /** Starts timing an update. */
  public Running update(PeerId peer, ReplicaId replica) {
    return begin(of(peer, replica).updates());
  }

  private Running begin(DurationRecorder recorder) {
    long begun = nanoTime.getAsLong();
    return succeeded -> recorder.record(nanoTime.getAsLong() - begun, succeeded);
  }

  public Calls calls(PeerId peer, ReplicaId replica) {
    var known = of(peer, replica);
    return new Calls(known.searches().durations(), known.updates().durations());
  }

  /** Drops the statistics of deleted replicas. */
  public void retainOnly(Predicate<ReplicaId> exists) {
    recorders.keySet().removeIf(remote -> !exists.test(remote.replica()));
  }

  private Recorders of(PeerId peer, ReplicaId replica) {
    return recorders.computeIfAbsent(
        new Remote(replica, peer),
        _ -> new Recorders(new DurationRecorder(clock), new DurationRecorder(clock)));
  }
}
