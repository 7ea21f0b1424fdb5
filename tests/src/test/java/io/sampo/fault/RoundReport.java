package io.sampo.fault;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.google.common.collect.Multiset;
import java.time.Duration;
import java.util.List;

/**
 * The result of a consistency test round.
 *
 * @param counts the writes by their outcome, the reads, and what else has happened
 * @param excused stale reads that a partition permits
 * @param details the history that led to each violation
 */
record RoundReport(
    RoundSettings settings,
    Multiset<String> faults,
    Multiset<String> counts,
    List<Failover> failovers,
    Duration recovery,
    int excused,
    List<ConsistencyViolation> wrong,
    String details) {

  RoundReport {
    failovers = List.copyOf(failovers);
    wrong = List.copyOf(wrong);
  }

  boolean isWell() {
    return wrong.isEmpty();
  }

  @Override
  public String toString() {
    return "%s: %s; %s, %d old while cut off; %swell after %.1f s; %s"
        .formatted(
            settings,
            faults,
            counts,
            excused,
            failovers.isEmpty() ? "" : "writes resumed " + failovers + " after a kill; ",
            recovery.toMillis() / 1e3,
            isWell() ? "no violation" : kinds());
  }

  private String kinds() {
    return wrong.size()
        + " VIOLATIONS "
        + wrong.stream().collect(groupingBy(ConsistencyViolation::kind, counting()))
        + "\n"
        + details
        + wrong.stream().collect(groupingBy(ConsistencyViolation::kind)).values().stream()
            .flatMap(ofKind -> ofKind.stream().limit(20))
            .map(one -> one + "\n")
            .reduce("", String::concat);
  }
}
