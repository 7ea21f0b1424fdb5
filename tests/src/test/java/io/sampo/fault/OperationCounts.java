package io.sampo.fault;

import io.sampo.fault.RecordedWrite.ObservedOutcome;
import java.util.function.Predicate;

/**
 * The number of writes by outcome, and of reads.
 *
 * @param unmet writes whose condition was false
 * @param failed writes that certainly had no effect for another reason
 * @param reads points read
 */
record OperationCounts(
    long ok, long unmet, long failed, long unknown, long reads, long failedReads) {
  static final OperationCounts NONE = new OperationCounts(0, 0, 0, 0, 0, 0);

  static OperationCounts of(History history, long failedReads) {
    return new OperationCounts(
        count(history, ObservedOutcome::isAcknowledged),
        count(history, ObservedOutcome.UNMET::equals),
        count(history, ObservedOutcome.REJECTED::equals),
        count(history, ObservedOutcome::isOpen),
        history.reads().size(),
        failedReads);
  }

  private static long count(History history, Predicate<ObservedOutcome> counted) {
    return history.writes().stream().map(RecordedWrite::heard).filter(counted).count();
  }

  OperationCounts plus(OperationCounts other) {
    return new OperationCounts(
        ok + other.ok,
        unmet + other.unmet,
        failed + other.failed,
        unknown + other.unknown,
        reads + other.reads,
        failedReads + other.failedReads);
  }

  @Override
  public String toString() {
    return "writes %d ok, %d unmet, %d failed, %d unknown; %d points read, %d reads failed"
        .formatted(ok, unmet, failed, unknown, reads, failedReads);
  }
}
