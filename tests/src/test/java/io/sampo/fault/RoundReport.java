package io.sampo.fault;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.sampo.fault.RecordedWrite.ObservedOutcome;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a consistency test round.
 *
 * @param commands accepted operator commands, by type
 * @param excused stale reads that a partition permits
 * @param details the history that led to each violation
 */
record RoundReport(
    RoundSettings settings,
    Map<ClusterFault, Integer> faults,
    Map<String, Integer> commands,
    long operations,
    Map<ObservedOutcome, Long> heard,
    long reads,
    long failedReads,
    Duration recovery,
    int excused,
    List<ConsistencyViolation> wrong,
    String details) {

  RoundReport {
    faults = Map.copyOf(faults);
    heard = Map.copyOf(heard);
    wrong = List.copyOf(wrong);
  }

  RoundReport(
      RoundSettings settings,
      Map<ClusterFault, Integer> faults,
      Map<String, Integer> commands,
      History history,
      long failedReads,
      Duration recovery,
      int excused,
      List<ConsistencyViolation> wrong,
      String details) {
    this(
        settings,
        faults,
        commands,
        history.writes().size(),
        history.writes().stream()
            .collect(
                groupingBy(
                    RecordedWrite::heard, () -> new EnumMap<>(ObservedOutcome.class), counting())),
        history.reads().size(),
        failedReads,
        recovery,
        excused,
        wrong,
        details);
  }

  long heard(ObservedOutcome what) {
    return heard.getOrDefault(what, 0L);
  }

  boolean isWell() {
    return wrong.isEmpty();
  }

  @Override
  public String toString() {
    return "%s: %s; %s; %d writes, %d applied, %d logged, %d unknown, %d unsent; %d points read, %d reads failed, %d old while cut off; well after %.1f s; %s"
        .formatted(
            settings,
            Nemesis.names(faults),
            commands,
            operations,
            heard(ObservedOutcome.APPLIED),
            heard(ObservedOutcome.LOGGED),
            heard(ObservedOutcome.UNKNOWN),
            heard(ObservedOutcome.UNSENT),
            reads,
            failedReads,
            excused,
            recovery.toMillis() / 1e3,
            isWell() ? "no violation" : kinds());
  }

  private String kinds() {
    return wrong.size()
        + " VIOLATIONS "
        + wrong.stream().collect(groupingBy(ConsistencyViolation::kind, counting()))
        + "\n"
        + details
        + wrong.stream().limit(20).map(one -> one + "\n").reduce("", String::concat);
  }
}
