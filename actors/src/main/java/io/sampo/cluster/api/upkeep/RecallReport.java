package io.sampo.cluster.api.upkeep;

import io.sampo.cluster.data.recall.BeamCurve;
import java.util.List;

/**
 * The measured recall of one kind of search on this peer.
 *
 * @param samples the number of samples in the mean
 * @param target the collection's {@code sampo_recall}, or 0
 * @param beams the tuned beams, in ascending order of their limits
 */
public record RecallReport(
    String collection,
    String vector,
    boolean filtered,
    double recall,
    double standardError,
    int samples,
    double target,
    List<Beam> beams) {
  /** Without a target, recall is low below this value. */
  private static final double LOW = 0.9;

  /** With a target, recall is low if it is this far below. */
  private static final double TOLERANCE = 0.01;

  /** The beam of searches with a limit up to {@code maxLimit}. */
  public record Beam(int maxLimit, int hnswEf) {}

  /** Returns true if the samples show with confidence that recall is low. */
  public boolean isLow() {
    return samples >= BeamCurve.MIN_SAMPLES
        && recall + 2 * standardError < (target > 0 ? target - TOLERANCE : LOW);
  }
}
