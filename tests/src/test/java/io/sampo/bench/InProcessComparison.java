package io.sampo.bench;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.VectorRows;
import io.sampo.truth.DataSet;
import io.sampo.truth.Float16Matrix;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Compares engines in process, one at a time, single-threaded and on the same vectors: CPU time per
 * index build, and per query by recall@10. Needs the data set's ground truth and, for other
 * engines, Python with the packages listed in {@code tests/bench/rivals.py}.
 */
final class InProcessComparison {
  static final int LIMIT = 10;

  /** Search width (ef) at which recall is compared. */
  static final int WIDTH = 128;

  private static final int BATCH = 100;
  private static final long CHUNK = 32L << 20;
  private static final int ROUNDS = 5;
  private static final int[] WIDTHS = {10, 14, 20, 28, 40, 56, 80, 112, WIDTH, 160, 224, 320, 448};
  private static final Path SCRIPT = Path.of("tests", "bench", "rivals.py");

  private final Path folder;
  private final int dimension;
  private final int[][] truth;
  private final List<float[]> queries;

  /** Finds up to {@link #LIMIT} nearest rows. */
  interface Search {
    int[] find(float[] query, int ef);
  }

  /** An index and the CPU-seconds that its build took. */
  record Built<T>(T index, double seconds) {}

  /** Writes the vectors to the directory, where the other engines also read them. */
  InProcessComparison(DataSet data, Path folder) throws IOException {
    this.folder = folder;
    dimension = data.vectors().columns();
    truth = RecallCurve.truth(data, LIMIT);
    queries =
        IntStream.range(0, data.queries().rows())
            .mapToObj(i -> unit(data.queries().row(i)))
            .toList();
    write(folder.resolve("vectors"), data.vectors());
    write(folder.resolve("queries"), data.queries());
    writeTruth(folder.resolve("truth"), truth);
    Files.writeString(folder.resolve("dimensions"), Integer.toString(dimension));
  }

  /** Returns all vectors as in-memory rows. */
  VectorRows rows(Arena arena) throws IOException {
    try (var channel = FileChannel.open(folder.resolve("vectors"))) {
      MemorySegment memory = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
      memory.load();
      return new VectorRows(memory, dimension, Distance.COSINE);
    }
  }

  /** Writes the vectors as normalized float32, in the same way as a segment does. */
  private static void write(Path path, Float16Matrix matrix) {
    try (var file = AppendFile.create(LocalDisk.INSTANCE, path, CHUNK)) {
      var batch = new WriteBuffer(BATCH * (long) matrix.columns() * Float.BYTES);
      for (int row = 0; row < matrix.rows(); row++) {
        batch.putFloats(unit(matrix.row(row)));
        if ((row + 1) % BATCH == 0 || row + 1 == matrix.rows()) {
          file.append(batch.content());
          batch.clear();
        }
      }
      file.seal();
      file.force();
    }
  }

  private static float[] unit(float[] vector) {
    double squares = 0;
    for (var value : vector) {
      squares += (double) value * value;
    }
    var unit = new float[vector.length];
    for (int i = 0; i < unit.length; i++) {
      unit[i] = (float) (vector[i] / Math.sqrt(squares));
    }
    return unit;
  }

  private static void writeTruth(Path file, int[][] truth) throws IOException {
    var buffer =
        ByteBuffer.allocate(truth.length * LIMIT * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (var ids : truth) {
      for (var id : ids) {
        buffer.putInt(id);
      }
    }
    Files.write(file, buffer.array());
  }

  static <T> Built<T> build(Supplier<T> builder) {
    long start = cpuNanos();
    var index = builder.get();
    return new Built<>(index, (cpuNanos() - start) / 1e9);
  }

  /** Measures searches at several widths, taking the best of several rounds for each. */
  RecallCurve curve(double buildSeconds, Search search) {
    for (int i = 0; i < ROUNDS; i++) {
      find(search, WIDTH);
    }
    var points = new ArrayList<RecallCurve.Point>();
    for (var width : WIDTHS) {
      double best = Double.MAX_VALUE;
      var found = new int[0][];
      for (int round = 0; round < ROUNDS; round++) {
        long from = threadNanos();
        found = find(search, width);
        best = Math.min(best, (threadNanos() - from) / 1e6 / queries.size());
      }
      points.add(new RecallCurve.Point(width, RecallCurve.recall(found, truth), best));
    }
    return new RecallCurve(buildSeconds, points);
  }

  private int[][] find(Search search, int width) {
    return queries.stream().map(query -> search.find(query, width)).toArray(int[][]::new);
  }

  private static long threadNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  /** Returns the CPU time of the whole process, including JIT and GC. */
  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  RecallCurve rival(String name) throws IOException {
    var process =
        new ProcessBuilder("python3", SCRIPT.toString(), name, folder.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    double build = Double.NaN;
    var points = new ArrayList<RecallCurve.Point>();
    try (var lines = process.inputReader()) {
      for (var line : lines.lines().toList()) {
        var words = line.split(" ");
        if (words[0].equals("build")) {
          build = Double.parseDouble(words[1]);
        } else {
          points.add(
              new RecallCurve.Point(
                  Integer.parseInt(words[0]),
                  Double.parseDouble(words[1]),
                  Double.parseDouble(words[2])));
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new RecallCurve(build, points);
  }

  /** Prints a curve, with its ratio to the other curve in parentheses. */
  static void print(String name, RecallCurve curve, Optional<RecallCurve> other) {
    System.out.printf("%-20s build %6.1f CPU-s", name, curve.buildSeconds());
    other.ifPresent(by -> System.out.printf(" (%.2f)", curve.buildSeconds() / by.buildSeconds()));
    for (var recall : RecallCurve.RECALLS) {
      System.out.printf("   %.2f: %.3f ms", recall, curve.millisAt(recall));
      other.ifPresent(
          by -> System.out.printf(" (%.2f)", curve.millisAt(recall) / by.millisAt(recall)));
    }
    System.out.println();
  }
}
