package io.sampo.cluster.api.upkeep;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import java.util.List;

/**
 * The measured recall of one kind of search on this peer.
 *
 * @param samples the number of samples in the mean
 * @param target the collection's {@code sampo_recall}, or 0
 * @param beams the tuned beams, in ascending order of their limits
 * @param low true if the samples show with confidence that recall is low
 */
public record RecallReport(
    @JsonIgnore String collection,
    String vector,
    boolean filtered,
    @JsonSerialize(converter = FourDecimals.class) double recall,
    @JsonSerialize(converter = FourDecimals.class) double standardError,
    int samples,
    @JsonIgnore double target,
    List<Beam> beams,
    @JsonIgnore boolean low) {

  /** The beam of searches with a limit up to {@code maxLimit}. */
  public record Beam(int maxLimit, int hnswEf) {}

  static final class FourDecimals extends StdConverter<Double, Double> {
    @Override
    public Double convert(Double value) {
      return Math.round(value * 1e4) / 1e4;
    }
  }
}
