package io.sampo.storage.qdrant.segment;

import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Decodes Qdrant's {@code turbo} datatypes. A record holds the quantized coordinates of the rotated
 * vector, then a scale, and for the Euclidean distance the vector's length. The rotation alternates
 * four Hadamard transforms with three seeded shuffles.
 */
final class TurboQuant {
  /** The positive half of the 16 Lloyd-Max levels for a standard normal variable (Max 1960). */
  private static final float[] LEVELS = {
    0.1284f, 0.3881f, 0.6568f, 0.9424f, 1.256f, 1.618f, 2.069f, 2.733f
  };

  /** The seeds of the rotation's shuffles, in reverse order because decoding undoes them. */
  private static final long[] SEEDS = {
    1775280196666917949L, 8636605637963351413L, 654605292835415893L
  };

  // The multiplier of Knuth's MMIX random number generator, which the shuffles use.
  private static final long MULTIPLIER = 6364136223846793005L;
  private static final long INCREMENT = 1442695040888963407L;

  private TurboQuant() {}

  static int trailerBytes(Distance distance) {
    return distance == Distance.EUCLID ? 2 * Float.BYTES : Float.BYTES;
  }

  /**
   * Decodes one record to the floats that Qdrant would return, and writes them to {@code into} from
   * index {@code at}.
   */
  static void decode(DenseVectorStorageFormat format, ByteBuffer record, float[] into, int at) {
    var codes = codes(format, record);
    double codeLength = Math.sqrt(Arrays.stream(codes).map(code -> code * code).sum());
    double scale = record.getFloat();
    double length =
        switch (format.distance()) {
          case DOT, COSINE -> scale * codeLength;
          case EUCLID -> record.getFloat();
          case MANHATTAN -> scale;
        };
    // The divisor that scales the decoded vector to unit length. 4-bit values have unit variance,
    // but wider values are scaled to fill their range, so their actual length is used.
    double unit = format.datatype() == Datatype.TURBO4 ? Math.sqrt(codes.length) : codeLength;
    var vector = Arrays.copyOf(codes, format.size());
    hadamard(vector);
    for (long seed : SEEDS) {
      vector = unshuffled(vector, seed);
      hadamard(vector);
    }
    for (int i = 0; i < vector.length; i++) {
      into[at + i] = unit == 0 ? 0 : (float) (vector[i] * length / unit);
    }
  }

  /**
   * Reads the quantized coordinates. A 4-bit vector of odd dimension has one extra padding
   * coordinate, which is included.
   */
  private static double[] codes(DenseVectorStorageFormat format, ByteBuffer record) {
    int bits = format.elementBits();
    var codes = new double[bits == 4 ? format.size() + format.size() % 2 : format.size()];
    for (int i = 0; i < codes.length; ) {
      switch (bits) {
        case 16 -> codes[i++] = record.getShort();
        case 8 -> codes[i++] = Byte.toUnsignedInt(record.get()) - 128;
        default -> {
          int pair = Byte.toUnsignedInt(record.get());
          codes[i++] = level(pair & 0xF);
          codes[i++] = level(pair >> 4);
        }
      }
    }
    return codes;
  }

  private static float level(int code) {
    return code < LEVELS.length ? -LEVELS[LEVELS.length - 1 - code] : LEVELS[code - LEVELS.length];
  }

  /**
   * Inverts a seeded Fisher-Yates shuffle. The permutation is recovered by shuffling an array of
   * indexes with the same seed.
   */
  private static double[] unshuffled(double[] shuffled, long seed) {
    var original = new double[shuffled.length];
    var unplaced = IntStream.range(0, shuffled.length).toArray();
    long random = seed;
    for (int last = shuffled.length - 1; last >= 0; last--) {
      random = random * MULTIPLIER + INCREMENT;
      int drawn = (int) ((random >>> Integer.SIZE) % (last + 1));
      original[unplaced[drawn]] = shuffled[last];
      unplaced[drawn] = unplaced[last];
    }
    return original;
  }

  /**
   * Applies the orthonormal Hadamard transform to blocks whose sizes are descending powers of two.
   */
  private static void hadamard(double[] values) {
    double norm = Math.sqrt(0.5);
    for (int stride = 1; 2 * stride <= values.length; stride *= 2) {
      int end = values.length & -(2 * stride); // skip blocks no larger than the stride
      for (int i = 0; i < end; i++) {
        if ((i & stride) == 0) {
          double difference = values[i] - values[i + stride];
          values[i] = (values[i] + values[i + stride]) * norm;
          values[i + stride] = difference * norm;
        }
      }
    }
  }
}
