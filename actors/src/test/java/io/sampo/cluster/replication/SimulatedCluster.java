package io.sampo.cluster.replication;

import io.sampo.cluster.consensus.EventScheduler;
import io.sampo.shard.model.ReplicaEvent.OperationTaken;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Peers, the network between them, and what they agree on, in one thread and virtual time. */
final class SimulatedCluster {
  private final EventScheduler time = new EventScheduler();
  private final List<SimulatedPeer> peers = new ArrayList<>();
  private final Set<Guard> lacking;
  private final SimulatedNetwork network;
  private final SimulatedConsensus consensus;
  private final Book book;
  private final @Nullable Consumer<String> lines;
  private @Nullable Throwable bug;
  private BiConsumer<ReplicaId, OperationTaken> stamps = (_, _) -> {};

  SimulatedCluster(
      SplittableRandom random,
      int size,
      int keptEvents,
      int mostSkewMillis,
      Set<Guard> lacking,
      @Nullable Consumer<String> lines) {
    this.lines = lines;
    this.lacking = lacking;
    this.network = new SimulatedNetwork(time, random.split());
    this.book = new Book(this);
    this.consensus = new SimulatedConsensus(this, random.split());
    for (int i = 1; i <= size; i++) {
      peers.add(
          new SimulatedPeer(
              new PeerId(i), random.nextInt(mostSkewMillis), keptEvents, this, random.split()));
    }
  }

  /** Whether it has to do without that. */
  boolean lacks(Guard guard) {
    return lacking.contains(guard);
  }

  /** Whether there has been no fault for that long. */
  boolean isCalmFor(long nanos) {
    return network.isWholeFor(nanos) && peers.stream().allMatch(peer -> peer.agreedFor(nanos));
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

  Book book() {
    return book;
  }

  List<SimulatedPeer> peers() {
    return peers;
  }

  SimulatedPeer peer(PeerId id) {
    return peers.get((int) id.value() - 1);
  }

  /** That peer hears nobody any more, and nobody hears it. */
  void isolate(SimulatedPeer lonely) {
    for (var peer : peers) {
      if (peer != lonely) {
        network.cut(lonely.id(), peer.id());
        network.cut(peer.id(), lonely.id());
      }
    }
  }

  /** From now on it is told of each operation that begins at a replica. */
  void onStamp(BiConsumer<ReplicaId, OperationTaken> listener) {
    stamps = listener;
  }

  void stamped(ReplicaId replica, OperationTaken taken) {
    trace("shard", replica.shard(), "begins", taken);
    book.stamped(taken.update(), taken.stamp());
    stamps.accept(replica, taken);
  }

  /** Takes down what happens. */
  void trace(Object... what) {
    if (lines != null) {
      lines.accept(
          time.nowNanos() / 1_000_000
              + " "
              + Arrays.stream(what).map(String::valueOf).collect(Collectors.joining(" ")));
    }
  }

  /** Something threw that should not. */
  void bug(Throwable thrown) {
    if (bug == null) {
      bug = thrown;
    }
  }

  /** Lets time pass; ends at once when something is wrong. */
  void pass(long nanos) {
    time.run(nanos, () -> bug != null);
    if (bug != null) {
      throw new AssertionError(String.valueOf(bug.getMessage()), bug);
    }
  }
}
