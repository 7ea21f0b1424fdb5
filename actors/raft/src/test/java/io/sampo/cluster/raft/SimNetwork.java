package io.sampo.cluster.raft;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A simulated network that drops, duplicates, delays and reorders messages, and supports one-way
 * partitions.
 */
final class SimNetwork {
  private static final long MILLI = 1_000_000;

  private final EventScheduler scheduler;
  private final RandomGenerator random;
  private final Receiver receiver;
  private final Set<Link> cut = new HashSet<>();
  private final Map<MemberId, Long> slowNanos = new HashMap<>();
  private double lost;
  private double repeated;
  private double late;

  /** A directed link between two members. */
  private record Link(MemberId from, MemberId to) {}

  /** Callback for delivered messages. */
  interface Receiver {
    void receive(MemberId from, MemberId to, byte[] message);
  }

  SimNetwork(EventScheduler scheduler, RandomGenerator random, Receiver receiver) {
    this.scheduler = scheduler;
    this.random = random;
    this.receiver = receiver;
  }

  /**
   * Sets the per-message fault probabilities.
   *
   * @param late the probability of a delay of seconds, so that the message arrives in a later term
   */
  void faults(double lost, double repeated, double late) {
    this.lost = lost;
    this.repeated = repeated;
    this.late = late;
  }

  void cut(MemberId from, MemberId to) {
    cut.add(new Link(from, to));
  }

  /** Adds {@code nanos} of latency to messages sent to the member. */
  void slow(MemberId member, long nanos) {
    slowNanos.put(member, nanos);
  }

  void heal() {
    cut.clear();
    slowNanos.clear();
  }

  boolean isCut(MemberId from, MemberId to) {
    return cut.contains(new Link(from, to));
  }

  void send(long departureNanos, MemberId from, MemberId to, byte[] message) {
    if (isLost(from, to)) {
      return;
    }
    var copies = random.nextDouble() < repeated ? 2 : 1;
    for (var i = 0; i < copies; i++) {
      arrive(departureNanos, from, to, () -> receiver.receive(from, to, message));
    }
  }

  /** Runs the task when a message that is sent now arrives. It may be lost, but is not repeated. */
  void deliver(MemberId from, MemberId to, Runnable arrival) {
    if (!isLost(from, to)) {
      arrive(scheduler.nowNanos(), from, to, arrival);
    }
  }

  private boolean isLost(MemberId from, MemberId to) {
    return isCut(from, to) || random.nextDouble() < lost;
  }

  private void arrive(long departureNanos, MemberId from, MemberId to, Runnable arrival) {
    scheduler.at(
        departureNanos + delayNanos(to),
        () -> {
          if (!isCut(from, to)) {
            arrival.run();
          }
        });
  }

  private long delayNanos(MemberId to) {
    var usual = random.nextLong(MILLI / 10, 3 * MILLI) + slowNanos.getOrDefault(to, 0L);
    return random.nextDouble() < late ? usual + random.nextLong(5_000 * MILLI) : usual;
  }
}
