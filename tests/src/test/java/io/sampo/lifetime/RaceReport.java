package io.sampo.lifetime;

import io.sampo.harness.Violation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What one {@link Race} has done and found. Thread-safe. */
final class RaceReport {
  /** The first violation of its kind in a seed, with the request and the response. */
  record Finding(long seed, String kind, String message, String exchange) {}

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
  private final Map<String, Finding> findings = new TreeMap<>();
  private final Map<Tally, Integer> tallies = new TreeMap<>();

  RaceReport(RacePlan plan) {
    this.plan = plan;
  }

  synchronized void add(Violation violation, String exchange) {
    var message = "" + violation.getMessage();
    findings.putIfAbsent(
        violation.kind(), new Finding(plan.seed(), violation.kind(), message, exchange));
  }

  synchronized void countIf(boolean happened, Tally tally) {
    tallies.merge(tally, happened ? 1 : 0, Integer::sum);
  }

  synchronized int count(Tally tally) {
    return tallies.getOrDefault(tally, 0);
  }

  synchronized List<Finding> findings() {
    return List.copyOf(findings.values());
  }

  @Override
  public synchronized String toString() {
    return "seed %d, %d shards, factor %d, event %s: %s"
        .formatted(plan.seed(), plan.shards(), plan.replicas(), plan.event(), tallies);
  }
}
