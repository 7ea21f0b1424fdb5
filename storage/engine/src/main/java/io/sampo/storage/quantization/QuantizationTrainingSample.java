package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorLimits;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * A non-empty sample of a segment's vectors, for estimating their centroid and spread. It keeps
 * only {@linkplain VectorLimits indexable} ones, or else the zero vector.
 */
public record QuantizationTrainingSample(List<float[]> vectors) {
  /** Maximum rounds of outlier removal when estimating the centroid. */
  private static final int MAX_TRIMMINGS = 4;

  /** A vector that is this many times longer than nearly all others must not set their scale. */
  private static final double OUTLIER_LENGTH_RATIO = 16;

  private static final int MAX_VECTORS = 512;

  /** Maximum floats in a sample, which limits its heap to 4 MiB. */
  private static final int MAX_NUMBERS = 1 << 20;

  public QuantizationTrainingSample {
    var indexable = vectors.stream().filter(VectorLimits::isIndexable).toList();
    vectors = indexable.isEmpty() ? List.of(new float[vectors.getFirst().length]) : indexable;
  }

  /** Samples the vectors with indexes below {@code count}, which is at least 1. */
  public static QuantizationTrainingSample evenlySpaced(int count, IntFunction<float[]> vectors) {
    int size = Math.min(count, size(vectors.apply(0).length));
    return new QuantizationTrainingSample(
        IntStream.range(0, size)
            .mapToObj(i -> vectors.apply((int) ((long) i * count / size)))
            .toList());
  }

  /** Returns the sample size for vectors of this dimension. */
  public static int size(int dimension) {
    return Math.min(MAX_VECTORS, MAX_NUMBERS / dimension);
  }

  /**
   * Returns the mean of the sample. If outliers pull the mean away from most vectors, only the most
   * central half of the sample is averaged. Zero vectors among sensor readings are an example of
   * such outliers.
   */
  public float[] centroid() {
    var centroid = mean(vectors);
    for (int round = 0; round < MAX_TRIMMINGS; round++) {
      var distances = distances(centroid);
      double median = median(distances);
      var trimmed =
          mean(
              IntStream.range(0, distances.length)
                  .filter(i -> !(distances[i] > median))
                  .mapToObj(vectors::get)
                  .toList());
      if (!(distance(centroid, trimmed) > radius(trimmed))) {
        break;
      }
      centroid = trimmed;
    }
    return centroid;
  }

  /** Returns the median distance of the sample from {@code centre}. */
  public double radius(float[] centre) {
    return median(distances(centre));
  }

  /** Returns the length of the longest sampled vector that is no outlier. */
  public float maxLength() {
    return maxLength(lengths());
  }

  /** Returns the largest of these lengths that is no outlier beside the sample. */
  public float maxLength(DoubleStream lengths) {
    double bound = VectorLimits.outlierBound(lengths(), OUTLIER_LENGTH_RATIO);
    return (float) lengths.filter(length -> length <= bound).max().orElse(0);
  }

  private DoubleStream lengths() {
    return vectors.stream().mapToDouble(VectorLimits::squaredLength).map(Math::sqrt);
  }

  public static double distance(float[] a, float[] b) {
    double squares = 0;
    for (int i = 0; i < a.length; i++) {
      double gap = a[i] - b[i];
      squares += gap * gap;
    }
    return Math.sqrt(squares);
  }

  private double[] distances(float[] centre) {
    return vectors.stream().mapToDouble(vector -> distance(vector, centre)).toArray();
  }

  private static double median(double[] values) {
    var sorted = values.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }

  private static float[] mean(List<float[]> vectors) {
    var sum = new double[vectors.getFirst().length];
    for (var vector : vectors) {
      for (int i = 0; i < sum.length; i++) {
        sum[i] += vector[i];
      }
    }
    var mean = new float[sum.length];
    for (int i = 0; i < sum.length; i++) {
      mean[i] = (float) (sum[i] / vectors.size());
    }
    return mean;
  }
}
