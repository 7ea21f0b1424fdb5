package io.sampo.storage.quantization;

import com.sun.management.ThreadMXBean;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.BlockNeighborFinder;
import io.sampo.storage.vector.ByteVectors;
import io.sampo.storage.vector.CosineNormalizer;
import io.sampo.storage.vector.DenseVectorEncoding;
import io.sampo.storage.vector.DistanceKernels;
import io.sampo.storage.vector.MaxSim;
import io.sampo.storage.vector.ScalarKernels;
import io.sampo.storage.vector.VectorApiAvailability;
import io.sampo.storage.vector.VectorApiKernels;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs every kernel in a JVM with other processor flags, for {@link ProcessorFlagsTest}. */
final class KernelProbe {
  /** A dimension that is not a multiple of any register width, so that the tail loop runs too. */
  private static final int DIMENSION = 39;

  private static final int SIZE = 64;
  private static final int CALLS = 200;

  /** With {@code -Xbatch}, compilation depends on the number of calls and not on time. */
  private static final int MAX_ROUNDS = 100;

  /** Normalisation allocates one array of eight sums. */
  private static final int COSINE_SCRATCH_BYTES = 48;

  private static final Random RANDOM = new Random(1);

  private KernelProbe() {}

  /** Prints the kernels in use, a hash of normalised vectors, and each kernel that fails. */
  public static void main(String[] arguments) {
    for (var kernels :
        List.of(DistanceKernels.best(), BinaryQuantizedKernels.best(), QuantizedKernels.best())) {
      System.out.println("uses " + kernels.getClass().getSimpleName());
    }
    System.out.println("cosine " + normalisedHash());
    var memory = Arena.global().allocateFrom(ValueLayout.JAVA_FLOAT, vector(1024));
    probeFloats(memory);
    probeMaxSim(memory.asSlice(0, 7L * DIMENSION * Float.BYTES));
    probeSigns(memory);
    probeLevels(memory);
    var rows = new VectorRows(memory, DIMENSION, Distance.EUCLID);
    var codes = probeBytes(rows);
    if (BlockNeighborFinder.isSupported()) {
      probeMatrix("matrix", rows, null);
      probeMatrix("byte matrix", rows, codes);
    }
  }

  static int normalisedHash() {
    var random = new Random(2);
    int hash = 0;
    for (int dimension = 1; dimension < 200; dimension++) {
      var vector = new float[dimension];
      for (int i = 0; i < dimension; i++) {
        vector[i] = (float) random.nextGaussian();
      }
      hash = 31 * hash + Arrays.hashCode(CosineNormalizer.normalised(vector));
    }
    return hash;
  }

  private static void probeFloats(MemorySegment rows) {
    var scalar = new ScalarKernels();
    var best = VectorApiAvailability.isUsable() ? new VectorApiKernels() : scalar;
    var query = vector(DIMENSION);
    for (var distance : List.of(Distance.DOT, Distance.EUCLID)) {
      probeStable(
          "score " + distance,
          scalar.score(distance, query, rows, 0),
          () -> best.score(distance, query, rows, 0));
    }
    probe(
        "between",
        scalar.between(Distance.DOT, rows, 0, 400, DIMENSION),
        () -> best.between(Distance.DOT, rows, 0, 400, DIMENSION));
    var at = new int[] {0, 1, 2, 3};
    var scores = new float[at.length];
    for (var probed : List.of(query, vector(SIZE))) {
      scalar.gather(Distance.DOT, probed, rows, at, at.length, scores);
      probe(
          "scattered " + probed.length,
          sum(scores),
          () -> {
            best.gatherScattered(Distance.DOT, probed, rows, at, at.length, scores);
            return sum(scores);
          });
    }
    var unit = CosineNormalizer.normalised(query);
    probe("normalised", unit[0], COSINE_SCRATCH_BYTES, () -> CosineNormalizer.normalised(unit)[0]);
  }

  /** Neither the query's vectors nor the point's fill their last tile. */
  private static void probeMaxSim(MemorySegment point) {
    var query = new VectorValue.Multi(vector(33 * DIMENSION), DIMENSION);
    var scores = new float[(int) (point.byteSize() / Float.BYTES / DIMENSION)];
    double expected = 0;
    for (int from = 0; from < query.flat().length; from += DIMENSION) {
      var one = Arrays.copyOfRange(query.flat(), from, from + DIMENSION);
      new ScalarKernels().scan(Distance.DOT, one, point, 0, scores.length, scores);
      Arrays.sort(scores);
      expected += scores[scores.length - 1];
    }
    var maxSim = new MaxSim(Distance.DOT, DenseVectorEncoding.of(null), query);
    probeStable("max sim", expected, () -> maxSim.score(point));
  }

  private static void probeSigns(MemorySegment block) {
    var query =
        new BinaryQuantizedQuery(
            new PreQuantizationVectorTransform(Distance.DOT, new float[SIZE], false, 1));
    query.set(vector(SIZE));
    var scalar = new NonSimdBinaryKernels();
    var best = BinaryQuantizedKernels.best();
    probe(
        "estimate",
        scalar.estimate(query, block, 0, 1, 0),
        () -> best.estimate(query, block, 0, 1, 0));
    var bounds = new float[BinaryQuantizedBlockEncoder.BLOCK];
    probe(
        "bound",
        scalar.bound(query, block, 0, 1, bounds, 0),
        () -> best.bound(query, block, 0, 1, bounds, 0));
    var middle = vector(SIZE);
    var vector = vector(SIZE);
    var sums = new float[4];
    var codes = Arena.global().allocate(BinaryQuantizedBlockEncoder.bytes(SIZE));
    scalar.encode(middle, vector, codes, 0, 0, sums);
    probeStable(
        "encode",
        sum(sums),
        () -> {
          best.encode(middle, vector, codes, 0, 0, sums);
          return sum(sums);
        });
  }

  private static void probeLevels(MemorySegment levels) {
    var scalar = new NonSimdQuantizedKernels();
    var best = QuantizedKernels.best();
    var numbers = new short[SIZE];
    for (int i = 0; i < SIZE; i++) {
      numbers[i] = (short) RANDOM.nextInt(-127, 128);
    }
    probe("bytes", scalar.bytes(numbers, levels, 0), () -> best.bytes(numbers, levels, 0));
    probe("two bits", scalar.twoBits(numbers, levels, 0), () -> best.twoBits(numbers, levels, 0));
    // An odd multiple of 64 dimensions leaves half of a 512-bit register.
    probeFourBits(levels, 192);
    var middle = vector(SIZE);
    var decoded = new float[SIZE];
    var row = levels.asSlice(0, SIZE);
    scalar.decode(middle, 0.01f, row, 0, decoded);
    probe(
        "decode",
        decoded[5] + decoded[SIZE - 1],
        () -> {
          best.decode(middle, 0.01f, row, 0, decoded);
          return decoded[5] + decoded[SIZE - 1];
        });
  }

  /** Probes a kernel whose result must have the same bits before and after compilation. */
  private static void probeStable(String name, double expected, DoubleSupplier kernel) {
    double interpreted = kernel.getAsDouble();
    probe(name, expected, kernel);
    double compiled = kernel.getAsDouble();
    if (compiled != interpreted) {
      System.out.printf("fails %s: %s, but %s before compilation%n", name, compiled, interpreted);
    }
  }

  private static void probe(String name, double expected, DoubleSupplier kernel) {
    probe(name, expected, 0, kernel);
  }

  /**
   * Checks a kernel's result and allocation; an emulated vector operation or a {@code BigDecimal}
   * allocates on every call.
   */
  private static void probe(String name, double expected, int maxBytes, DoubleSupplier kernel) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long bytesPerCall = Long.MAX_VALUE;
    for (int round = 0; round < MAX_ROUNDS && bytesPerCall > maxBytes; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int call = 0; call < CALLS; call++) {
        var _ = kernel.getAsDouble();
      }
      bytesPerCall = (threads.getCurrentThreadAllocatedBytes() - before) / CALLS;
    }
    double result = kernel.getAsDouble();
    if (bytesPerCall > maxBytes || !(Math.abs(result - expected) < 1e-3)) {
      System.out.printf(
          "fails %s: %s, expected %s, %d bytes per call%n", name, result, expected, bytesPerCall);
    }
  }

  /** Adds in double precision, so that the last bit of each value shows in the result. */
  private static double sum(float[] values) {
    double sum = 0;
    for (float value : values) {
      sum += value;
    }
    return sum;
  }

  private static float[] vector(int dimension) {
    var vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = (float) RANDOM.nextGaussian();
    }
    return vector;
  }

  private static void probeFourBits(MemorySegment levels, int size) {
    var scalar = new NonSimdFourBitKernels();
    var arranged = new short[FourBitKernels.arrangedLength(size)];
    var query = new short[size];
    for (int i = 0; i < size; i++) {
      query[i] = (short) RANDOM.nextInt(-127, 128);
    }
    FourBitKernels.arrange(query, arranged);
    probe(
        "four bits",
        scalar.dot(arranged, levels, 0, size),
        () -> FourBitKernels.best().dot(arranged, levels, 0, size));
  }

  private static ByteVectors probeBytes(VectorRows rows) {
    var codes = new ByteVectors(rows, new float[DIMENSION], Arena.global()::allocate);
    var scratch = new byte[codes.size()];
    IntStream.range(0, rows.count()).forEach(row -> codes.put(row, rows.get(row), scratch));
    var first = new int[codes.pairs()];
    var second = new int[codes.pairs()];
    codes.read(0, first);
    codes.read(1, second);
    probe(
        "two codes",
        IntStream.range(0, first.length)
            .map(i -> (short) first[i] * (short) second[i] + (first[i] >> 16) * (second[i] >> 16))
            .sum(),
        () -> {
          codes.read(1, second);
          return ByteVectors.dot(first, second);
        });
    return codes;
  }

  /** Finds the row that is nearest to the last one. */
  private static void probeMatrix(String name, VectorRows rows, @Nullable ByteVectors codes) {
    int last = rows.count() - 1;
    var all = IntStream.rangeClosed(0, last).toArray();
    int expected =
        IntStream.range(0, last)
            .reduce(0, (a, b) -> rows.between(a, last) > rows.between(b, last) ? a : b);
    var matrix = new BlockNeighborFinder(rows, codes);
    var nearest = new int[1];
    probe(
        name,
        expected,
        () -> {
          matrix.reset(0);
          matrix.load(all, all.length);
          matrix.addColumns();
          matrix.multiply();
          return nearest[matrix.nearest(last, last, nearest) - 1];
        });
  }
}
