package io.sampo.storage.quantization;

import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.BlockNeighborFinder;
import io.sampo.storage.vector.ByteVectors;
import io.sampo.storage.vector.VectorApiKernels;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/**
 * {@code ./dev bench kernels}: prints the CPU time of each SIMD kernel on cached rows, to compare
 * JDKs and processors. The kernels take turns and the best round counts, so a busy machine affects
 * them alike.
 */
final class KernelBench {
  private static final int DIMENSION = 384;
  private static final int ROWS = 16;
  private static final int CACHE_LINE_BYTES = 64;
  private static final int ROUNDS = 200;
  private static final long ROUND_NANOS = 500_000;
  private static final int CALLS_PER_READING = 100;

  private final Random random = new Random(1);
  private final MemorySegment rows =
      Arena.global()
          .allocate((long) ROWS * DIMENSION * Float.BYTES, CACHE_LINE_BYTES)
          .copyFrom(MemorySegment.ofArray(vector(ROWS * DIMENSION)));
  private final int[] all = IntStream.range(0, ROWS).toArray();
  private final Map<String, DoubleSupplier> kernels = new LinkedHashMap<>();

  /** Receives the results, so that the compiler must compute them. */
  private double sink;

  private KernelBench() {
    addFloats();
    addSigns();
    addLevels();
  }

  public static void main(String[] arguments) {
    var bench = new KernelBench();
    var best = new LinkedHashMap<String, Double>();
    for (int round = 0; round < ROUNDS; round++) {
      bench.kernels.forEach((name, kernel) -> best.merge(name, bench.time(kernel), Math::min));
    }
    System.out.printf("ns CPU of a call, %d dimensions, JDK %s%n", DIMENSION, Runtime.version());
    best.forEach((name, nanos) -> System.out.printf("%-24s%8.1f%n", name, nanos));
  }

  private double time(DoubleSupplier kernel) {
    var threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();
    long nanos = 0;
    long calls = 0;
    for (; nanos < ROUND_NANOS; nanos = threads.getCurrentThreadCpuTime() - start) {
      for (int call = 0; call < CALLS_PER_READING; call++, calls++) {
        sink += kernel.getAsDouble();
      }
    }
    return (double) nanos / calls;
  }

  private void add(String name, Runnable kernel) {
    kernels.put(
        name,
        () -> {
          kernel.run();
          return 0;
        });
  }

  private void addFloats() {
    var simd = new VectorApiKernels();
    var query = vector(DIMENSION);
    var scores = new float[ROWS];
    add("dot, 16 rows", () -> simd.scan(Distance.DOT, query, rows, 0, ROWS, scores));
    add("euclid, 16 rows", () -> simd.scan(Distance.EUCLID, query, rows, 0, ROWS, scores));
    add(
        "scattered, 16 rows",
        () -> simd.gatherScattered(Distance.DOT, query, rows, all, ROWS, scores));
    kernels.put("two rows", () -> simd.between(Distance.DOT, rows, 0, 4 * DIMENSION, DIMENSION));
    if (BlockNeighborFinder.isSupported()) {
      var vectors = new VectorRows(rows, DIMENSION, Distance.EUCLID);
      var codes = new ByteVectors(vectors, new float[DIMENSION], Arena.global()::allocate);
      addMatrix("matrix, 16 rows", new BlockNeighborFinder(vectors, null), all);
      addMatrix("byte matrix, 16 rows", new BlockNeighborFinder(vectors, codes), all);
    }
  }

  private void addMatrix(String name, BlockNeighborFinder matrix, int[] rows) {
    add(
        name,
        () -> {
          matrix.reset(0);
          matrix.load(rows, ROWS);
          matrix.addColumns();
          matrix.multiply();
        });
  }

  private void addSigns() {
    var simd = BinaryQuantizedKernels.best();
    var middle = vector(DIMENSION);
    var vector = vector(DIMENSION);
    var query =
        new BinaryQuantizedQuery(
            new PreQuantizationVectorTransform(Distance.DOT, middle, false, 1));
    query.set(vector);
    var bounds = new float[BinaryQuantizedBlockEncoder.BLOCK];
    var codes = Arena.global().allocate(BinaryQuantizedBlockEncoder.bytes(DIMENSION));
    kernels.put("1 bit, 32 rows", () -> simd.estimate(query, rows, 0, 1, 0));
    kernels.put("1-bit bounds, 32 rows", () -> simd.bound(query, rows, 0, 1, bounds, 0));
    add("1-bit encoding", () -> simd.encode(middle, vector, codes, 0, 0, bounds));
  }

  private void addLevels() {
    var simd = QuantizedKernels.best();
    var query = new short[DIMENSION];
    var sums = new int[ROWS];
    var middle = vector(DIMENSION);
    var decoded = new float[DIMENSION];
    kernels.put("2 bits", () -> simd.twoBits(query, rows, 0));
    add(
        "4 bits, 16 rows",
        () -> FourBitKernels.best().dots(query, rows, 0, DIMENSION, DIMENSION, all, ROWS, sums));
    kernels.put("8 bits", () -> simd.bytes(query, rows, 0));
    add("8-bit decoding", () -> simd.decode(middle, 0.01f, rows, 0, decoded));
  }

  private float[] vector(int dimension) {
    var vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }
}
