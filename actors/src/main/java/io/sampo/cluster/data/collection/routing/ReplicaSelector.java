package io.sampo.cluster.data.collection.routing;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.Failures;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the remote replicas of one shard by their recent latency. A replica that reads avoid gets
 * an occasional probe: a copy of a read, for which no client waits. Thread-safe.
 */
final class ReplicaSelector {
  /** A replica is slow if its latency exceeds the best by half, plus this allowance for jitter. */
  private static final long TOLERANCE_NANOS = Duration.ofMillis(2).toNanos();

  /** A replica is probed after this many reads went elsewhere, which adds 2 % of load. */
  private static final int PROBE_INTERVAL_READS = 50;

  /** Older measurements are not reported. */
  private static final long REPORT_WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

  private static final Comparator<Rank> BEST_FIRST =
      Comparator.comparingLong(Rank::excessNanos).thenComparing(Rank::tier);

  /** The order of preference among replicas that are not slow. */
  enum Tier {
    OWN_ZONE,
    OTHER_ZONE,
    WARMING_UP,
    RECOVERING
  }

  private record Rank(PeerId peer, long excessNanos, Tier tier) {}

  private final Function<PeerId, ShardView> views;
  private final LongSupplier nanoTime;
  private final Map<PeerId, MeasuredView> replicas = new LinkedHashMap<>();
  private int turn;

  ReplicaSelector(Function<PeerId, ShardView> views, LongSupplier nanoTime) {
    this.views = views;
    this.nanoTime = nanoTime;
  }

  /** Orders the given peers best first, and forgets all others. Equally good ones take turns. */
  synchronized List<PeerId> order(List<PeerId> peers, Function<PeerId, Tier> tiers) {
    replicas.keySet().retainAll(peers);
    long now = nanoTime.getAsLong();
    long limit = slowAboveNanos(now);
    var ranks = new ArrayList<Rank>(peers.size());
    for (var peer : peers) {
      long estimate = replicas.computeIfAbsent(peer, MeasuredView::new).latency.estimateNanos(now);
      ranks.add(new Rank(peer, Math.max(0, estimate - limit), tiers.apply(peer)));
    }
    ranks.sort(BEST_FIRST);
    int tied = 0;
    while (tied < ranks.size() && BEST_FIRST.compare(ranks.getFirst(), ranks.get(tied)) == 0) {
      tied++;
    }
    Collections.rotate(ranks.subList(0, tied), turn++);
    return ranks.stream().map(Rank::peer).toList();
  }

  private long slowAboveNanos(long nowNanos) {
    long limit = Long.MAX_VALUE;
    for (var replica : replicas.values()) {
      if (replica.latency.isMeasured()) {
        limit = Math.min(limit, replica.latency.estimateNanos(nowNanos) * 3 / 2 + TOLERANCE_NANOS);
      }
    }
    return limit;
  }

  /** Returns a view of a peer's replica. Its reads are measured if the peer has been ranked. */
  synchronized ShardView view(PeerId peer) {
    var measured = replicas.get(peer);
    return measured == null ? views.apply(peer) : measured;
  }

  /** Returns the latencies of the replicas that have responded recently. */
  synchronized List<PeerReadLatency> latencies() {
    long now = nanoTime.getAsLong();
    long limit = slowAboveNanos(now);
    var found = new ArrayList<PeerReadLatency>();
    for (var replica : replicas.values()) {
      boolean slow = replica.latency.estimateNanos(now) > limit;
      replica
          .latency
          .medianNanos(now - REPORT_WINDOW_NANOS)
          .ifPresent(nanos -> found.add(new PeerReadLatency(replica.peer.value(), nanos, slow)));
    }
    return found;
  }

  /** Counts a read from {@code chosen}, and returns a replica that is due for a probe, if any. */
  private synchronized @Nullable MeasuredView nextProbe(MeasuredView chosen) {
    chosen.skipped = 0;
    MeasuredView due = null;
    for (var replica : replicas.values()) {
      if (replica.skipped++ >= PROBE_INTERVAL_READS && replica.inFlight == 0 && due == null) {
        replica.skipped = 0;
        due = replica;
      }
    }
    return due;
  }

  /** A remote replica with its measurements, which the selector's lock guards. */
  private final class MeasuredView implements ShardView {
    private final PeerId peer;
    private final ReplicaLatency latency = new ReplicaLatency();
    private long skipped;
    private int inFlight;

    MeasuredView(PeerId peer) {
      this.peer = peer;
    }

    @Override
    public <A> CompletionStage<A> read(ShardRead<A> request, Deadline deadline) {
      var probed = nextProbe(this);
      var response = measure(request, deadline);
      if (probed != null) {
        var _ = probed.measure(request, deadline.chargedTo(null));
      }
      return response;
    }

    private <A> CompletionStage<A> measure(ShardRead<A> request, Deadline deadline) {
      long sentNanos = nanoTime.getAsLong();
      synchronized (ReplicaSelector.this) {
        inFlight++;
        latency.sent(sentNanos);
      }
      return CompletableFuture.completedFuture(peer)
          .thenCompose(_ -> views.apply(peer).read(request, deadline))
          .whenComplete((_, failure) -> record(sentNanos, failure, deadline));
    }

    private void record(long sentNanos, @Nullable Throwable failure, Deadline deadline) {
      var rejection =
          failure != null && Failures.cause(failure) instanceof RejectedException rejected
              ? rejected.rejection()
              : null;
      // A response that arrives after its request has ended gets no memory to be decoded in.
      boolean late = rejection instanceof Rejection.Overloaded && !deadline.memory().tryGrow(0);
      synchronized (ReplicaSelector.this) {
        inFlight--;
        if (failure == null || late) {
          latency.responded(sentNanos, nanoTime.getAsLong());
        } else if (rejection != null && !HedgedRead.isRetryable(rejection)) {
          latency.rejected();
        }
      }
    }

    @Override
    public boolean isRemote() {
      return true;
    }
  }
}
