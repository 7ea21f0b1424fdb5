package io.sampo.storage.search;

import java.util.Random;

/**
 * Vector distributions that are hard for quantization and HNSW. Each transforms an ordinary
 * embedding.
 */
public enum VectorDistribution {
  ORDINARY,
  /** Vectors far from the origin, like barometer readings. */
  SHIFTED,
  TINY,
  HUGE,
  /** Tight clusters that are far apart. */
  CLUSTERED,
  /** Each dimension has half the scale of the one before. */
  SKEWED,
  /** Half of the rows repeat one of twenty vectors. */
  DUPLICATES,
  /** A tenth of the rows are zero. */
  ZEROS,
  /** Shifted vectors of which a tenth are zero, like readings of a failing sensor. */
  SHIFTED_WITH_ZEROS,
  /** Lengths are log-normal and far above the query's, like those of a recommender. */
  UNEQUAL_LENGTHS,
  /** One row in 200 is a thousand times longer than the others. */
  OUTLIERS,
  /** Three tight clusters, like texts from a few templates. */
  FEW_CLUSTERS,
  /** Two dimensions have thirty times the scale of the others. */
  DOMINATED,
  /** Every row repeats one of thirty vectors, like log messages. */
  REPEATED,
  /** Like {@link #REPEATED}, with a little noise in each row. */
  NEAR_DUPLICATES;

  /** Number of latent factors: embeddings vary in fewer directions than they have dimensions. */
  private static final int FACTORS = 16;

  private static final int MAX_DIMENSION = 256;
  private static final float[][] DIRECTIONS = gaussians(1, FACTORS);
  private static final float[][] CENTRES = gaussians(2, 20);

  /** Returns the vector of a point. */
  public float[] point(Random random, int dimension) {
    var vector = query(random, dimension);
    return switch (this) {
      case ORDINARY, SHIFTED, TINY, HUGE, CLUSTERED, SKEWED, FEW_CLUSTERS, DOMINATED -> vector;
      case REPEATED -> embedding(new Random(1000L * random.nextInt(30)), dimension);
      case NEAR_DUPLICATES -> {
        var repeated = REPEATED.point(random, dimension);
        for (int i = 0; i < dimension; i++) {
          repeated[i] += 0.01f * vector[i];
        }
        yield repeated;
      }
      case DUPLICATES ->
          random.nextBoolean()
              ? embedding(new Random(1000L * random.nextInt(20)), dimension)
              : vector;
      case ZEROS, SHIFTED_WITH_ZEROS -> random.nextInt(10) == 0 ? new float[dimension] : vector;
      case UNEQUAL_LENGTHS -> scaled(vector, 10 * Math.exp(random.nextGaussian()));
      case OUTLIERS -> random.nextInt(200) == 0 ? scaled(vector, 1000) : vector;
    };
  }

  public float[] query(Random random, int dimension) {
    var vector = embedding(random, dimension);
    var centre = CENTRES[random.nextInt(this == FEW_CLUSTERS ? 3 : CENTRES.length)];
    for (int i = 0; i < dimension; i++) {
      vector[i] =
          switch (this) {
            case ORDINARY,
                DUPLICATES,
                ZEROS,
                UNEQUAL_LENGTHS,
                OUTLIERS,
                REPEATED,
                NEAR_DUPLICATES ->
                vector[i];
            case FEW_CLUSTERS -> 10 * centre[i] + vector[i];
            case DOMINATED -> i < 2 ? 30 * vector[i] : vector[i];
            case SHIFTED, SHIFTED_WITH_ZEROS -> 100 + vector[i];
            case TINY -> 1e-9f * vector[i];
            case HUGE -> 1e9f * vector[i];
            case CLUSTERED -> 50 * centre[i] + vector[i];
            case SKEWED -> Math.scalb(vector[i], -i);
          };
    }
    return vector;
  }

  private static float[] embedding(Random random, int dimension) {
    var vector = new float[dimension];
    for (var direction : DIRECTIONS) {
      float weight = (float) (random.nextGaussian() / Math.sqrt(FACTORS));
      for (int i = 0; i < dimension; i++) {
        vector[i] += weight * direction[i];
      }
    }
    for (int i = 0; i < dimension; i++) {
      vector[i] += random.nextFloat(-0.5f, 0.5f);
    }
    return vector;
  }

  private static float[] scaled(float[] vector, double factor) {
    for (int i = 0; i < vector.length; i++) {
      vector[i] *= (float) factor;
    }
    return vector;
  }

  private static float[][] gaussians(long seed, int count) {
    var random = new Random(seed);
    var vectors = new float[count][MAX_DIMENSION];
    for (var vector : vectors) {
      for (int i = 0; i < vector.length; i++) {
        vector[i] = (float) random.nextGaussian();
      }
    }
    return vectors;
  }
}
