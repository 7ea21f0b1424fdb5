package io.sampo.cluster.data.collection.routing;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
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
  /**
   * Jitter allowance: a replica is slow if its latency exceeds 1.5 times the best plus this value.
   */
  private static final long TOLERANCE_NANOS = Duration.ofMillis(2).toNanos();

  /**
   * After this many reads have bypassed a replica, one is copied to it to measure its latency. This
   * adds 2% load.
   */
  private static final int PROBE_INTERVAL_READS = 50;

  /** A replica's latency is reported only if it has responded within this time. */
  private static final long REPORT_WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

  private static final Comparator<Rank> BEST_FIRST =
      Comparator.comparingLong(Rank::excessNanos).thenComparing(Rank::tier);

  /**
   * Read preference by zone and peer state, best first. It ranks replicas with acceptable latency.
   */
  enum Tier {
    OWN_ZONE,
    OTHER_ZONE,
    WARMING_UP,
    RECOVERING
  }

  private record Rank(PeerId peer, long excessNanos, Tier tier) {}

  private final Function<PeerId, ShardReader> views;
  private final LongSupplier nanoTime;
  private final Map<PeerId, MeasuredView> replicas = new LinkedHashMap<>();
  private int turn;

  ReplicaSelector(Function<PeerId, ShardReader> views, LongSupplier nanoTime) {
    this.views = views;
    this.nanoTime = nanoTime;
  }

  /**
   * Sorts the peers by read preference, rotating among equally good ones. Also discards the latency
   * history of peers that are not in the list.
   */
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

  /**
   * Returns a reader for a peer's replica. It records latencies only if the peer was a candidate in
   * the latest replica ranking.
   */
  synchronized ShardReader view(PeerId peer) {
    var measured = replicas.get(peer);
    return measured == null ? views.apply(peer) : measured;
  }

  /** Returns this peer's read latency to each remote replica that has responded recently. */
  synchronized List<PeerReadLatencyReport> latencies() {
    long now = nanoTime.getAsLong();
    long limit = slowAboveNanos(now);
    var found = new ArrayList<PeerReadLatencyReport>();
    for (var replica : replicas.values()) {
      boolean slow = replica.latency.estimateNanos(now) > limit;
      replica
          .latency
          .medianNanos(now - REPORT_WINDOW_NANOS)
          .ifPresent(
              nanos -> found.add(new PeerReadLatencyReport(replica.peer.value(), nanos, slow)));
    }
    return found;
  }

  /**
   * Records that a read went to {@code chosen}. Returns another replica that has gone unused long
   * enough to need a latency probe, or {@code null}.
   */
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

  /** Reads a remote replica and records its latency. The selector's lock guards the fields. */
  private final class MeasuredView implements ShardReader {
    private final PeerId peer;
    private final ReplicaReadLatencyTracker latency = new ReplicaReadLatencyTracker();
    private long skipped;
    private int inFlight;

    MeasuredView(PeerId peer) {
      this.peer = peer;
    }

    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      var probed = nextProbe(this);
      var response = measure(request, deadline);
      if (probed != null) {
        var _ = probed.measure(request, deadline.chargedTo(null).within(ProfileStep.NONE));
      }
      return response;
    }

    private <A> CompletionStage<A> measure(ShardReadRequest<A> request, Deadline deadline) {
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
          failure != null
                  && FutureExceptionUnwrapper.cause(failure) instanceof RejectedException rejected
              ? rejected.rejection()
              : null;
      // A response that arrives after its request has ended fails as Overloaded, because the
      // request's memory reservation is closed. It still counts as a latency sample.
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
