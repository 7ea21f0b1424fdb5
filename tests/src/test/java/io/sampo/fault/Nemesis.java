package io.sampo.fault;

import io.sampo.peers.ClusterView;
import io.sampo.peers.LocalCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Injects random faults into a cluster one after another, occasionally two at once. */
final class Nemesis {
  /** The faults that need peers with disks of their own. */
  static final List<ClusterFault> OF_DISKS =
      List.of(ClusterFault.DISK_HUNG, ClusterFault.DISK_FULL, ClusterFault.DISK_READ_ONLY);

  /** The faults that lose a disk. Each runs alone, and only in a round without an operator. */
  static final List<ClusterFault> LOSSES =
      List.of(ClusterFault.DISK_LOST, ClusterFault.PEER_ISOLATED_AND_LOST);

  /** The faults that leave the disks alone. */
  static final Set<ClusterFault> FAULTS =
      Stream.of(ClusterFault.values())
          .filter(fault -> !OF_DISKS.contains(fault) && !LOSSES.contains(fault))
          .collect(Collectors.toUnmodifiableSet());

  /** Faults that need no leader, and so can overlap with another fault. */
  private static final List<ClusterFault> SECOND =
      List.of(
          ClusterFault.PEER_KILLED,
          ClusterFault.PEER_PAUSED,
          ClusterFault.PEER_ISOLATED,
          ClusterFault.PEER_MUTE,
          ClusterFault.PEER_DEAF,
          ClusterFault.LINK_CUT);

  /** Faults that partition the network while the peers keep running. */
  private static final Set<ClusterFault> PARTITIONS =
      EnumSet.of(
          ClusterFault.PEER_ISOLATED,
          ClusterFault.PEER_MUTE,
          ClusterFault.PEER_DEAF,
          ClusterFault.LINK_CUT,
          ClusterFault.PEER_ISOLATED_AND_LOST,
          ClusterFault.ALL_CUT,
          ClusterFault.PEER_LATE);

  /** Faults that kill one peer. */
  private static final Set<ClusterFault> KILLS =
      EnumSet.of(
          ClusterFault.LEADER_KILLED,
          ClusterFault.FOLLOWER_KILLED,
          ClusterFault.COORDINATOR_KILLED,
          ClusterFault.PEER_KILLED);

  /** Added to the length of a hang, so that most outlast the stall limit and the response to it. */
  private static final int HANG_MILLIS = 10_000;

  private static final int MIN_MILLIS = 500;
  private static final int MAX_MILLIS = 10_000;
  private static final int MAX_PAUSE_MILLIS = 3_000;

  /** Restart timeout; allows for several JVMs starting at once. */
  private static final Duration RESTART_LIMIT = HistoryRound.HANG_LIMIT;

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
  private final Random random;
  private final List<ClusterFault> faults;
  private final Map<ClusterFault, Integer> begun = new EnumMap<>(ClusterFault.class);
  private final List<Span> parted = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private final List<Failover> failovers = new ArrayList<>();

  Nemesis(ReplicatedCollection collection, Set<ClusterFault> faults, long seed) {
    this.collection = collection;
    this.cluster = collection.cluster();
    var drawn = new ArrayList<>(faults);
    Collections.sort(drawn); // the order of a set differs between JVMs
    this.faults = List.copyOf(drawn);
    this.random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
  }

  /** Measures a failover if kills are among the faults. It must precede all other changes. */
  void killShardLeader() throws InterruptedException {
    if (faults.contains(ClusterFault.PEER_KILLED)) {
      begun.merge(ClusterFault.PEER_KILLED, 1, Integer::sum);
      log.add("[%.1f] shard leader killed".formatted(System.nanoTime() / 1e6));
      failovers.add(Failover.killLeader(collection));
    }
  }

  /**
   * Injects faults for the given duration, then heals them.
   *
   * @param opening the first fault, if it is not to be random
   */
  void injectFaults(Duration length, Optional<ClusterFault> opening) throws InterruptedException {
    awaitStarted();
    long until = System.nanoTime() + length.toNanos();
    for (var next = opening; System.nanoTime() < until; next = Optional.empty()) {
      long begin = System.nanoTime();
      boolean parts = strike(next.orElseGet(() -> faults.get(random.nextInt(faults.size()))));
      // A peer that is still down cannot share the writes that only it received.
      awaitStarted();
      // A fault that starts before all peers have caught up extends the partition window.
      if (parts || (!parted.isEmpty() && parted.getLast().touches(begin, begin))) {
        parted.add(
            new Span(
                begin,
                CompletableFuture.supplyAsync(this::endOfPartition, Thread::startVirtualThread)
                    .exceptionally(_ -> System.nanoTime())));
      }
      TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_PAUSE_MILLIS));
    }
  }

  /** Observes when the peers have reconnected, which takes longer on a busy machine. */
  private long endOfPartition() {
    views().stream()
        .max(Comparator.comparingLong(ClusterView::commit))
        .ifPresent(newest ->
            cluster.awaitTrue(
                "current metadata", RESTART_LIMIT, () -> haveReached(newest.commit())));
    return System.nanoTime() + CATCH_UP_TIME.toNanos();
  }

  /** Ignores a drained peer, which the others no longer list. */
  private boolean haveReached(long commit) {
    var views = views();
    return views.stream()
        .filter(view -> views.stream().allMatch(other -> other.peers().containsKey(view.peerId())))
        .allMatch(view -> view.leader() != 0 && view.commit() >= commit);
  }

  private List<ClusterView> views() {
    return cluster.running().stream().flatMap(peer -> peer.view().stream()).toList();
  }

  private void awaitStarted() {
    cluster.awaitTrue(
        "started peers",
        RESTART_LIMIT,
        () -> cluster.running().stream().allMatch(peer -> peer.view().isPresent()));
  }

  /** Injects one fault, or two at once, and returns whether they partitioned the cluster. */
  private boolean strike(ClusterFault first) throws InterruptedException {
    Deque<Runnable> ends = new ArrayDeque<>();
    boolean parts = PARTITIONS.contains(first);
    try {
      ends.add(begin(first));
      parts |= lacksMajority();
      boolean hangs = first == ClusterFault.DISK_HUNG;
      int millis = random.nextInt(MIN_MILLIS, MAX_MILLIS) + (hangs ? HANG_MILLIS : 0);
      long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      if (KILLS.contains(first) && !lacksMajority()) {
        failovers.add(Failover.afterKill(collection));
      }
      TimeUnit.NANOSECONDS.sleep(until - System.nanoTime());
      if (random.nextInt(3) == 0 && cluster.running().size() > 1 && !LOSSES.contains(first)) {
        // A process that waits for a frozen disk cannot be killed.
        var possible = SECOND.stream().filter(it -> !(hangs && KILLS.contains(it))).toList();
        var second = possible.get(random.nextInt(possible.size()));
        parts |= PARTITIONS.contains(second);
        ends.add(begin(second));
        parts |= lacksMajority();
        if (random.nextBoolean()) {
          end(ends);
        }
        TimeUnit.MILLISECONDS.sleep(random.nextInt(MIN_MILLIS, MAX_MILLIS / 2));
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
    begun.merge(fault, 1, Integer::sum);
    long at = System.nanoTime();
    var end = fault.begin(cluster, random);
    log.add("[%.1f] %s, running: %s".formatted(at / 1e6, name(fault), cluster.running()));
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

  Map<ClusterFault, Integer> begun() {
    return begun;
  }

  /** Returns the timeline of fault starts and ends, in milliseconds. */
  String log() {
    return String.join("\n", log);
  }

  static String name(ClusterFault fault) {
    return fault.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  static String names(Map<ClusterFault, Integer> begun) {
    return begun.entrySet().stream()
        .map(entry -> name(entry.getKey()) + " " + entry.getValue())
        .collect(Collectors.joining(", "));
  }
}
