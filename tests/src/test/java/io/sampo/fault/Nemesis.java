package io.sampo.fault;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.sampo.harness.Dice;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterView;
import io.sampo.peers.LocalCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Injects random faults into a cluster one after another, occasionally two at once. */
final class Nemesis {

  /** Faults that need no leader, and so can overlap with another fault. */
  private static final List<ClusterFault> SECOND =
      List.of(
          ClusterFault.PEER_KILLED,
          ClusterFault.PEER_PAUSED,
          ClusterFault.PEER_ISOLATED,
          ClusterFault.PEER_MUTE,
          ClusterFault.PEER_DEAF,
          ClusterFault.LINK_CUT);

  /**
   * Added to the length of a hang, so that most outlast the stall limit and the response to it, and
   * to that of the isolation before a loss, so that it outlasts the bound on stale reads.
   */
  private static final int HANG_MILLIS = 10_000;

  private static final int MIN_MILLIS = 500;
  private static final int MAX_MILLIS = 10_000;
  private static final Duration MAX_PAUSE = Duration.ofSeconds(3);

  /** Time that peers with current metadata get to exchange the writes of a partition. */
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(3);

  /** A time interval, in nanoseconds. It is open until its end is known. */
  record Span(long begin, CompletableFuture<Long> end) {
    boolean touches(long from, long to) {
      return from <= end.getNow(Long.MAX_VALUE) && begin <= to;
    }
  }

  private final ReplicatedCollection collection;
  private final LocalCluster cluster;
  private final Dice dice;
  private final List<ClusterFault> faults;
  private final Multiset<String> begun = TreeMultiset.create();
  private final List<Span> parted = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private final List<Failover> failovers = new ArrayList<>();

  Nemesis(ReplicatedCollection collection, Set<ClusterFault> faults, long seed) {
    this.collection = collection;
    this.cluster = collection.cluster();
    this.faults = faults.stream().sorted().toList(); // the order of a set differs between JVMs
    this.dice = new Dice(seed * 0x9E37_79B9_7F4A_7C15L);
  }

  /** Measures a failover if kills are among the faults. It must precede all other changes. */
  void killShardLeader() {
    if (faults.contains(ClusterFault.PEER_KILLED)) {
      begun.add(ClusterFault.PEER_KILLED.toString());
      log.add("[%.1f] shard leader killed".formatted(System.nanoTime() / 1e6));
      failovers.add(Failover.killLeader(collection));
    }
  }

  /**
   * Injects faults for the given duration, then heals them.
   *
   * @param opening the first fault, if it is not to be random
   */
  void injectFaults(Duration length, Optional<ClusterFault> opening) {
    awaitStarted();
    long until = System.nanoTime() + length.toNanos();
    for (var next = opening; System.nanoTime() < until; next = Optional.empty()) {
      long begin = System.nanoTime();
      boolean parts = strike(next.orElseGet(() -> dice.pick(faults)));
      // A peer that is still down cannot share the writes that only it received.
      awaitStarted();
      // A fault that starts before all peers have caught up extends the partition window.
      if (parts || (!parted.isEmpty() && parted.getLast().touches(begin, begin))) {
        var end = Waits.start(this::endOfPartition).exceptionally(_ -> System.nanoTime());
        parted.add(new Span(begin, end));
      }
      Waits.pause(dice.upTo(MAX_PAUSE));
    }
  }

  /** Observes when the peers have reconnected, which takes longer on a busy machine. */
  private long endOfPartition() {
    long commit = cluster.views().stream().mapToLong(ClusterView::commit).max().orElse(0);
    cluster.awaitTrue("current metadata", () -> haveReached(commit));
    return System.nanoTime() + CATCH_UP_TIME.toNanos();
  }

  /** Ignores a drained peer, which the others no longer list. */
  private boolean haveReached(long commit) {
    var views = cluster.views();
    return views.stream()
        .filter(view -> views.stream().allMatch(other -> other.peers().containsKey(view.peerId())))
        .allMatch(view -> view.leader() != 0 && view.commit() >= commit);
  }

  private void awaitStarted() {
    cluster.awaitAll("started peers", peer -> peer.view().isPresent());
  }

  /** Injects one fault, or two at once, and returns whether they partitioned the cluster. */
  private boolean strike(ClusterFault first) {
    Deque<Runnable> ends = new ArrayDeque<>();
    boolean parts = first.partitions();
    try {
      ends.add(begin(first));
      parts |= lacksMajority();
      boolean hangs = first == ClusterFault.DISK_HUNG;
      boolean isLong = hangs || first == ClusterFault.PEER_ISOLATED_AND_LOST;
      int millis = dice.between(MIN_MILLIS, MAX_MILLIS) + (isLong ? HANG_MILLIS : 0);
      long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      if (first.killsOne() && !lacksMajority()) {
        failovers.add(Failover.afterKill(collection));
      }
      Waits.pause(Waits.since(until).negated());
      if (dice.oneIn(3) && cluster.running().size() > 1 && !first.losesDisk()) {
        // A process that waits for a frozen disk cannot be killed.
        var possible = SECOND.stream().filter(it -> !(hangs && it.killsOne())).toList();
        var second = dice.pick(possible);
        parts |= second.partitions();
        ends.add(begin(second));
        parts |= lacksMajority();
        if (dice.oneIn(2)) {
          end(ends);
        }
        Waits.pause(Duration.ofMillis(dice.between(MIN_MILLIS, MAX_MILLIS / 2)));
      }
      return parts;
    } finally {
      while (!ends.isEmpty()) {
        end(ends);
      }
    }
  }

  /**
   * Returns whether the running peers are a minority, which they cannot distinguish from a
   * partition.
   */
  private boolean lacksMajority() {
    int running = cluster.running().size();
    return running > 0 && running <= cluster.peers().size() / 2;
  }

  private Runnable begin(ClusterFault fault) {
    begun.add(fault.toString());
    long at = System.nanoTime();
    var end = fault.begin(cluster, dice);
    log.add("[%.1f] %s, running: %s".formatted(at / 1e6, fault, cluster.running()));
    return end;
  }

  private void end(Deque<Runnable> ends) {
    ends.removeFirst().run();
    log.add("[%.1f] over".formatted(System.nanoTime() / 1e6));
  }

  /**
   * Returns whether, at any time in the interval, peers were partitioned or may not yet have caught
   * up.
   */
  boolean wasPartitioned(long from, long to) {
    return parted.stream().anyMatch(span -> span.touches(from, to));
  }

  List<Failover> failovers() {
    return failovers;
  }

  Multiset<String> begun() {
    return begun;
  }

  /** Returns the timeline of fault starts and ends, in milliseconds. */
  String log() {
    return String.join("\n", log);
  }
}
