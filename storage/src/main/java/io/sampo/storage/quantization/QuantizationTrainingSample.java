package io.sampo.storage.quantization;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A non-empty sample of a segment's vectors, for estimating their centroid and spread. */
public record QuantizationTrainingSample(List<float[]> vectors) {
  /** Maximum rounds of outlier removal when estimating the centroid. */
  private static final int MAX_TRIMMINGS = 4;

  private static final int MAX_VECTORS = 512;

  /** Maximum floats in a sample, which limits its heap to 4 MiB. */
  private static final int MAX_NUMBERS = 1 << 20;

  public QuantizationTrainingSample {
    vectors = List.copyOf(vectors);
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

  public float maxLength() {
    return (float)
        Math.sqrt(
            vectors.stream()
                .mapToDouble(QuantizationTrainingSample::squaredLength)
                .max()
                .orElseThrow());
  }

  public static double distance(float[] a, float[] b) {
    double squares = 0;
    for (int i = 0; i < a.length; i++) {
      double gap = a[i] - b[i];
      squares += gap * gap;
    }
    return Math.sqrt(squares);
  }

  static double squaredLength(float[] vector) {
    double squares = 0;
    for (double number : vector) {
      squares += number * number;
    }
    return squares;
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
