package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.SimulatedCopy.Fault;
import io.sampo.cluster.data.custody.SimulatedPeer.Snapshot;
import io.sampo.cluster.data.custody.SimulatedPeer.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Drives {@link CopyRules} through a {@link CopyWorkload} under faults, in virtual time, and checks
 * the {@link CopyInvariants} after each step. A seed determines the whole run.
 */
public final class CopySimulation {
  private static final int STEPS = 160;

  /** Enough for a resharding that has just begun, and then for several retentions in a row. */
  private static final int SETTLING_ROUNDS = 12;

  /** A rule that a run can take out, by changing the facts or the peers' answers. */
  enum Guard {
    /** Without it, a folder passes for that of any shard key with its number. */
    KEY_IN_RECORD,
    /** Without it, a promotion ignores the peers that are silent. */
    ALL_PEERS,
    /** Without it, any in-sync replica covers a copy. */
    OPERATIONS,
    /** Without it, an unreadable copy has no operations. */
    UNKNOWN_IS_NOT_ABSENT,
    /** Without it, the heirs of a resharding always have its points. */
    HEIRS
  }

  private final SimulatedCluster cluster;
  private final CopyWorkload workload;
  private final Random random;
  private final List<Runnable> steps = new ArrayList<>();

  /** The last snapshot of each volume. */
  private final Map<SimulatedPeer, Snapshot> snapshots = new LinkedHashMap<>();

  /** The peers that the running round of snapshots has yet to reach. */
  private final Deque<SimulatedPeer> unsaved = new ArrayDeque<>();

  private CopySimulation(SimulatedCluster cluster) {
    this.cluster = cluster;
    workload = new CopyWorkload(cluster);
    random = cluster.random;
    add(20, () -> workload.onAnyShard(workload::write));
    add(30, () -> workload.onAnyShard((entry, _) -> workload.advance(entry.uuid())));
    add(12, this::recover);
    addSometimes(6, workload::create);
    addSometimes(16, () -> workload.onAnyShard(workload::transfer));
    addSometimes(3, () -> workload.onAnyShard(workload::drop));
    addSometimes(5, () -> workload.onAnyShard(workload::reshard));
    addSometimes(2, () -> workload.onAnyShard((entry, _) -> workload.abort(entry)));
    addSometimes(1, () -> workload.onAnyShard(workload::delete));
    addSometimes(1, () -> workload.onAnyShard((entry, _) -> workload.restore(entry)));
    addSometimes(2, () -> workload.onAnyShard(workload::promote));
    addSometimes(1, () -> workload.onAnyShard(workload::salvage));
    addSometimes(2, () -> stop(Status.DOWN));
    addSometimes(1, () -> stop(Status.SILENT));
    addSometimes(3, this::hideCopy);
    add(3, this::pause);
    add(3, this::beginSnapshots);
    addSometimes(1, () -> rollBack(cluster.any(cluster.peers).stream().toList()));
    add(5, () -> rollBack(cluster.peers));
  }

  private void add(int weight, Runnable step) {
    steps.addAll(Collections.nCopies(weight, step));
  }

  /** Leaves a step out of a third of the runs, which then get deeper with the other steps. */
  private void addSometimes(int weight, Runnable step) {
    add(random.nextInt(3) == 0 ? 0 : weight, step);
  }

  private void run() {
    cluster.peers.forEach(SimulatedPeer::start);
    cluster.elect();
    workload.create();
    workload.create();
    for (int step = 0; step < STEPS; step++) {
      cluster.nowSeconds += random.nextInt(3);
      take(steps.get(random.nextInt(steps.size())));
      if (!unsaved.isEmpty() && random.nextInt(8) == 0) {
        var peer = unsaved.remove();
        addTenant(peer);
        snapshots.put(peer, peer.snapshot());
        cluster.trace("peer %s has a snapshot", peer.self);
      }
      take(() ->
          cluster.peers.stream().filter(_ -> random.nextInt(3) == 0).forEach(SimulatedPeer::work));
    }
    settle();
  }

  private void take(Runnable step) {
    step.run();
    cluster.elect();
    cluster.invariants.checkLosses("a step");
    cluster.invariants.checkServed();
  }

  private void stop(Status status) {
    cluster
        .any(cluster.peers(Status.UP))
        .ifPresent(peer -> {
          cluster.trace("peer %s is %s", peer.self, status);
          peer.status = status;
        });
  }

  private void hideCopy() {
    var fault = random.nextBoolean() ? Fault.BLOCKED : Fault.UNREADABLE;
    boolean sparesReplicas = random.nextBoolean();
    cluster
        .any(
            cluster.peers.stream()
                .flatMap(peer -> peer.copies.stream())
                .filter(copy -> !sparesReplicas || copy.rule != CopyRule.SERVE)
                .toList())
        .ifPresent(copy -> {
          cluster.trace("%s is %s", copy, fault);
          copy.fault = fault;
        });
  }

  private void recover() {
    cluster
        .any(cluster.peers)
        .ifPresent(peer -> peer.copies.forEach(copy -> copy.fault = Fault.NONE));
    cluster
        .any(cluster.peers.stream().filter(peer -> peer.status != Status.UP).toList())
        .ifPresent(this::recover);
  }

  private void recover(SimulatedPeer peer) {
    if (peer.status == Status.DOWN || (peer.status == Status.SILENT && !cluster.hasLeader())) {
      peer.start();
      if (random.nextInt(4) == 0) {
        peer.work();
      }
    }
    if (peer.status != Status.UP && cluster.hasLeader()) {
      peer.connect();
    }
  }

  /** Lets retentions expire, but not between the snapshots of one round. */
  private void pause() {
    cluster.nowSeconds += unsaved.isEmpty() ? random.nextInt(600) : 0;
  }

  private void beginSnapshots() {
    if (unsaved.isEmpty()) {
      unsaved.addAll(cluster.shuffled(cluster.peers));
    }
  }

  private void rollBack(List<SimulatedPeer> peers) {
    if (unsaved.isEmpty() && !snapshots.isEmpty()) {
      peers.forEach(peer -> peer.rollBack(Objects.requireNonNull(snapshots.get(peer))));
      cluster.invariants.recount();
      cluster.elect();
      // The oldest volumes often start first, so that the others have forked.
      var order =
          random.nextBoolean()
              ? cluster.shuffled(peers)
              : peers.stream()
                  .sorted(Comparator.comparingLong(peer -> peer.commit.serial()))
                  .toList();
      order.stream()
          .limit(1 + random.nextInt(peers.size()))
          .forEach(peer -> take(() -> recover(peer)));
      addTenant(order.getLast());
    }
  }

  /** Sometimes creates a shard key, so that two histories give its number to different keys. */
  private void addTenant(SimulatedPeer peer) {
    if (random.nextInt(3) == 0) {
      take(() -> workload.createKey("c", List.of(peer.self)));
      take(peer::work);
      cluster
          .catalog()
          .resolve("c")
          .filter(entry -> entry.isKeyed() && !entry.shardIds().isEmpty())
          .ifPresent(entry -> take(() -> workload.write(entry, entry.shardIds().getLast())));
    }
  }

  private void settle() {
    cluster.trace("the faults stop");
    cluster.peers.forEach(peer -> peer.copies.forEach(copy -> copy.fault = Fault.NONE));
    for (int round = 0; round < SETTLING_ROUNDS; round++) {
      cluster.shuffled(cluster.peers).stream()
          .filter(peer -> peer.status != Status.UP)
          .forEach(peer -> take(() -> recover(peer)));
      cluster
          .catalog()
          .collections()
          .values()
          .forEach(entry -> take(() -> workload.advance(entry.uuid())));
      take(() -> cluster.peers.forEach(SimulatedPeer::work));
      cluster.nowSeconds += 150;
      if (round == SETTLING_ROUNDS / 2) {
        take(workload::purge);
        // A stuck resharding blocks a promotion, whose report asks the operator to abort it.
        cluster
            .catalog()
            .collections()
            .values()
            .forEach(entry -> take(() -> workload.abortResharding(entry)));
      }
    }
    cluster.invariants.checkSettled();
  }

  /**
   * Runs seeds as the stream is consumed, and describes each that fails.
   *
   * @param counts receives how often each rule has fired, under the names of its action and itself
   */
  static Stream<String> failures(
      long from, long seeds, Set<Guard> without, boolean traces, Map<String, Integer> counts) {
    return LongStream.range(from, from + seeds)
        .boxed()
        .flatMap(seed -> {
          try {
            new CopySimulation(new SimulatedCluster(seed, without, traces, counts)).run();
            return Stream.empty();
          } catch (CopyInvariants.Violation e) {
            return Stream.of("seed " + seed + ": " + e.getMessage());
          } catch (RuntimeException | AssertionError e) {
            throw new IllegalStateException("seed " + seed + " has thrown", e);
          }
        });
  }

  public static void main(String[] arguments) {
    var options =
        new HashMap<>(Map.of("--seeds", "1000", "--from", "0", "--trace", "no", "--without", ""));
    for (int i = 0; i < arguments.length; i += 2) {
      if (i + 1 == arguments.length || options.replace(arguments[i], arguments[i + 1]) == null) {
        System.err.println(
            "Usage: [--seeds N] [--from S] [--trace yes] [--without GUARD]; guards: "
                + List.of(Guard.values()));
        System.exit(2);
      }
    }
    var guard = options.getOrDefault("--without", "").toUpperCase(Locale.ROOT);
    long seeds = Long.parseLong(options.get("--seeds"));
    var counts = new TreeMap<String, Integer>();
    var failures =
        failures(
                Long.parseLong(options.get("--from")),
                seeds,
                guard.isEmpty() ? Set.of() : Set.of(Guard.valueOf(guard)),
                "yes".equals(options.get("--trace")),
                counts)
            .toList();
    counts.forEach((event, count) -> System.out.printf("%9d %s%n", count, event));
    failures.forEach(System.out::println);
    System.out.printf("%d of %d seeds failed%n", failures.size(), seeds);
    System.exit(failures.isEmpty() ? 0 : 1);
  }
}
