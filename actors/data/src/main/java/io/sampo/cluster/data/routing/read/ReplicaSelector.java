package io.sampo.cluster.data.routing.read;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ReadRound;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the remote replicas of one shard by their recent latency. A replica that reads avoid gets
 * an occasional probe: a copy of a read, for which no client waits. Thread-safe.
 */
public final class ReplicaSelector {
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

  /**
   * A peer that is warming up ranks as if it were too slow by this much. Its first searches can
   * take longer than a pause of a warm peer, and a few fast responses do not show that it is warm.
   */
  private static final long WARMING_UP_NANOS = Duration.ofMillis(100).toNanos();

  private static final Comparator<Rank> BEST_FIRST =
      Comparator.comparingLong(Rank::excessNanos).thenComparing(Rank::tier);

  /**
   * Read preference by zone and peer state, best first. It ranks replicas with acceptable latency.
   */
  public enum Tier {
    OWN_ZONE,
    OTHER_ZONE,
    RECOVERING,
    WARMING_UP
  }

  private record Rank(PeerId peer, long excessNanos, Tier tier) {}

  private final Function<PeerId, ShardReader> views;
  private final LongSupplier nanoTime;
  private final Map<PeerId, MeasuredView> replicas = new LinkedHashMap<>();
  private int turn;

  public ReplicaSelector(Function<PeerId, ShardReader> views, LongSupplier nanoTime) {
    this.views = views;
    this.nanoTime = nanoTime;
  }

  /**
   * Sorts the peers by read preference, rotating among equally good ones. Also discards the latency
   * history of peers that are not in the list.
   */
  public synchronized List<PeerId> order(List<PeerId> peers, Function<PeerId, Tier> tiers) {
    replicas.keySet().retainAll(peers);
    long now = nanoTime.getAsLong();
    long limit = slowAboveNanos(now);
    var ranks = new ArrayList<Rank>(peers.size());
    for (var peer : peers) {
      var replica = replicas.computeIfAbsent(peer, MeasuredView::new);
      var tier = tiers.apply(peer);
      long handicap = tier == Tier.WARMING_UP ? WARMING_UP_NANOS : 0;
      ranks.add(new Rank(peer, excessNanos(replica, limit, now) + handicap, tier));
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
        limit = Math.min(limit, tolerated(replica.latency.estimateNanos(nowNanos)));
      }
    }
    return limit;
  }

  private static long tolerated(long bestNanos) {
    return bestNanos * 3 / 2 + TOLERANCE_NANOS;
  }

  /**
   * Returns by how much a replica is too slow, or 0. A latency above {@code limit} counts only if
   * the replica has stalled, or is also slow at every kind of read that another replica has served
   * too.
   */
  private long excessNanos(MeasuredView replica, long limit, long nowNanos) {
    long excess = replica.latency.estimateNanos(nowNanos) - limit;
    if (excess <= 0) {
      return 0;
    }
    long likeForLike = Long.MAX_VALUE;
    for (var kind : replica.latency.kinds()) {
      long best = Long.MAX_VALUE;
      for (var other : replicas.values()) {
        if (!other.equals(replica)) {
          best = Math.min(best, other.latency.lowestNanos(kind));
        }
      }
      if (best != Long.MAX_VALUE) {
        likeForLike = Math.min(likeForLike, replica.latency.lowestNanos(kind) - tolerated(best));
      }
    }
    boolean isSlow =
        (likeForLike > 0 && likeForLike != Long.MAX_VALUE)
            || replica.latency.stallNanos(nowNanos) > limit;
    return isSlow ? excess : 0;
  }

  /**
   * Returns a reader for a peer's replica. It records latencies only if the peer was a candidate in
   * the latest replica ranking.
   */
  public synchronized ShardReader view(PeerId peer) {
    var measured = replicas.get(peer);
    return measured == null ? views.apply(peer) : measured;
  }

  /** Like {@link #view}, but reads the replica through {@code snapshot}. Probes do not use that. */
  public synchronized ShardReader measure(PeerId peer, ShardReader snapshot) {
    var measured = replicas.get(peer);
    return measured == null ? snapshot : new MeasuredSnapshot(measured, snapshot);
  }

  private record MeasuredSnapshot(MeasuredView replica, ShardReader snapshot)
      implements ShardReader {
    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      return replica.read(() -> snapshot, request, deadline);
    }

    @Override
    public boolean isRemote() {
      return true;
    }
  }

  /** Returns this peer's read latency to each remote replica that has responded recently. */
  public synchronized List<PeerReadLatencyReport> latencies() {
    long now = nanoTime.getAsLong();
    long limit = slowAboveNanos(now);
    var found = new ArrayList<PeerReadLatencyReport>();
    for (var replica : replicas.values()) {
      boolean slow = excessNanos(replica, limit, now) > 0;
      replica
          .latency
          .medianNanos(now - REPORT_WINDOW_NANOS)
          .ifPresent(
              nanos -> found.add(new PeerReadLatencyReport(replica.peer.value(), nanos, slow)));
    }
    return found;
  }

  /**
   * Records that a read went to {@code chosen}. Returns another replica that needs a latency probe,
   * or {@code null}: one that has long had no reads, or none of the kinds that the others get.
   */
  private synchronized @Nullable MeasuredView nextProbe(MeasuredView chosen, ReadKind kind) {
    chosen.skipped = 0;
    MeasuredView due = null;
    for (var replica : replicas.values()) {
      if (!replica.equals(chosen) && replica.latency.lowestNanos(kind) == Long.MAX_VALUE) {
        replica.unlike++;
      }
      boolean isDue =
          replica.skipped++ >= PROBE_INTERVAL_READS || replica.unlike > PROBE_INTERVAL_READS;
      if (isDue && !replica.equals(chosen) && replica.inFlight == 0 && due == null) {
        replica.skipped = 0;
        replica.unlike = 0;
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

    /** Reads that went elsewhere, and had no counterpart among the responses of this replica. */
    private long unlike;

    private int inFlight;

    MeasuredView(PeerId peer) {
      this.peer = peer;
    }

    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      return read(this::current, request, deadline);
    }

    private ShardReader current() {
      return views.apply(peer);
    }

    private <A> CompletionStage<A> read(
        Supplier<ShardReader> view, ShardReadRequest<A> request, Deadline deadline) {
      var kind = ReadKind.of(request);
      var probed = nextProbe(this, kind);
      var response = measure(view, request, kind, deadline);
      if (probed != null) {
        // No client's read may wait for a probe, or depend on its hits.
        var unobserved = deadline.chargedTo(null).within(ProfileStep.NONE);
        var _ = ReadRound.exclude(() -> probed.measure(probed::current, request, kind, unobserved));
      }
      return response;
    }

    private <A> CompletionStage<A> measure(
        Supplier<ShardReader> view, ShardReadRequest<A> request, ReadKind kind, Deadline deadline) {
      long sentNanos = nanoTime.getAsLong();
      synchronized (ReplicaSelector.this) {
        inFlight++;
        latency.sent(sentNanos);
      }
      return CompletableFuture.completedFuture(peer)
          .thenCompose(_ -> view.get().read(request, deadline))
          .whenComplete((_, failure) -> record(kind, sentNanos, failure, deadline));
    }

    private void record(
        ReadKind kind, long sentNanos, @Nullable Throwable failure, Deadline deadline) {
      var rejection =
          failure != null && Futures.cause(failure) instanceof RejectedException rejected
              ? rejected.rejection()
              : null;
      // A response that arrives after its request has ended fails as Overloaded, because the
      // request's memory reservation is closed. It still counts as a latency sample.
      boolean late = rejection instanceof Rejection.Overloaded && deadline.memory().isClosed();
      synchronized (ReplicaSelector.this) {
        inFlight--;
        if (failure == null || late) {
          latency.responded(kind, sentNanos, nanoTime.getAsLong());
        } else if (rejection != null && !rejection.isRetryableElsewhere()) {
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
