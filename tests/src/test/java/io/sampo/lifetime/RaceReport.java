package io.sampo.lifetime;

import java.util.Map;
import java.util.TreeMap;

/** What one {@link Race} has done. Thread-safe. */
final class RaceReport {

  /** What is counted, to show that a seed has reached the cases that it is meant for. */
  enum Tally {
    WRITES,
    READS,
    OVER_GRPC,
    OVER_ONE_MIB,
    DURING_EVENTS,
    EXPLAINED_ERRORS,
    WRONG
  }

  final RacePlan plan;
  private final Map<Tally, Integer> tallies = new TreeMap<>();

  RaceReport(RacePlan plan) {
    this.plan = plan;
  }

  synchronized void countIf(boolean happened, Tally tally) {
    tallies.merge(tally, happened ? 1 : 0, Integer::sum);
  }

  synchronized int count(Tally tally) {
    return tallies.getOrDefault(tally, 0);
  }

  @Override
  public synchronized String toString() {
    return "seed %d, %d shards, factor %d, event %s: %s"
        .formatted(plan.seed(), plan.shards(), plan.replicas(), plan.event(), tallies);
  }
}
