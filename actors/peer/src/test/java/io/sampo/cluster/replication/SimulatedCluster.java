package io.sampo.cluster.replication;

import io.sampo.cluster.raft.EventScheduler;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A simulated cluster of peers, network and consensus, running on one thread in virtual time. */
final class SimulatedCluster {
  private final EventScheduler time = new EventScheduler();
  private final List<SimulatedPeer> peers = new ArrayList<>();
  private final Set<SafetyMechanism> lacking;
  private final SimulatedNetwork network;
  private final SimulatedConsensus consensus;
  private final ReplicationInvariants book;
  private final ClientWrites writes;
  private final @Nullable Consumer<String> lines;
  private final boolean keepsWholeWal;
  private @Nullable Throwable bug;

  /** The periods in which a peer or the network had a fault. */
  private final List<Period> faults = new ArrayList<>();

  private record Period(long fromNanos, long toNanos) {}

  SimulatedCluster(
      SplittableRandom random,
      int size,
      int keptEvents,
      int maxSkewMillis,
      Set<SafetyMechanism> lacking,
      @Nullable Consumer<String> lines) {
    this.lines = lines;
    this.keepsWholeWal = keptEvents >= 1_000;
    this.lacking = lacking;
    this.network = new SimulatedNetwork(time, random.split());
    this.book = new ReplicationInvariants(this);
    this.consensus = new SimulatedConsensus(this, random.split());
    for (int i = 1; i <= size; i++) {
      peers.add(
          new SimulatedPeer(
              new PeerId(i), random.nextInt(maxSkewMillis), keptEvents, this, random.split()));
    }
    this.writes = new ClientWrites(this, random.split());
  }

  /** Returns true if the safety mechanism is disabled in this run. */
  boolean lacks(SafetyMechanism guard) {
    return lacking.contains(guard);
  }

  /** Returns true if there has been no fault for the last {@code nanos}. */
  boolean isCalmFor(long nanos) {
    return network.isWholeFor(nanos) && peers.stream().allMatch(peer -> peer.committedFor(nanos));
  }

  EventScheduler time() {
    return time;
  }

  SimulatedNetwork network() {
    return network;
  }

  SimulatedConsensus consensus() {
    return consensus;
  }

  ReplicationInvariants book() {
    return book;
  }

  List<SimulatedPeer> peers() {
    return peers;
  }

  SimulatedPeer peer(PeerId id) {
    return peers.get((int) id.value() - 1);
  }

  /** Partitions the peer from all others, in both directions. */
  void isolate(SimulatedPeer lonely) {
    for (var peer : peers) {
      if (peer != lonely) {
        network.cut(lonely.id(), peer.id());
        network.cut(peer.id(), lonely.id());
      }
    }
  }

  ClientWrites writes() {
    return writes;
  }

  Optional<SimulatedPeer> anyRunning(SplittableRandom random) {
    var running = peers.stream().filter(SimulatedPeer::runs).toList();
    return running.isEmpty()
        ? Optional.empty()
        : Optional.of(running.get(random.nextInt(running.size())));
  }

  /** Records a fault that starts now. */
  void faultFor(long nanos) {
    faults.add(new Period(time.nowNanos(), time.nowNanos() + nanos));
  }

  /** Counts a deactivation as a fault if a WAL that is too short to reconcile can cause it. */
  void deactivated() {
    if (!keepsWholeWal) {
      faultFor(0);
    }
  }

  boolean hadFault(long fromNanos, long toNanos) {
    return faults.stream()
        .anyMatch(fault -> fault.fromNanos() <= toNanos && fault.toNanos() >= fromNanos);
  }

  void stamped(ReplicaId replica, OperationLogged taken) {
    trace("shard", replica.shard(), "begins", taken);
    check(() -> writes.stamped(replica, taken));
  }

  /** Runs a check whose failure a future or the product might swallow. */
  void check(Runnable check) {
    try {
      check.run();
    } catch (AssertionError | RuntimeException e) {
      bug(e);
    }
  }

  /** Writes a trace line, if tracing is on. */
  void trace(Object... what) {
    if (lines != null) {
      lines.accept(
          time.nowNanos() / 1_000_000
              + " "
              + Arrays.stream(what).map(String::valueOf).collect(Collectors.joining(" ")));
    }
  }

  /** Records the first unexpected exception, which fails the run. */
  void bug(Throwable thrown) {
    if (bug == null) {
      bug = thrown;
    }
  }

  /** Advances virtual time. Throws as soon as an unexpected exception is recorded. */
  void pass(long nanos) {
    time.run(nanos, () -> bug != null);
    if (bug != null) {
      throw new AssertionError(String.valueOf(bug.getMessage()), bug);
    }
  }
}
