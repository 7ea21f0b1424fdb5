package io.sampo.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.sun.management.ThreadMXBean;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.Input;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.TextOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages valid files, with one mutation for each seed. A reader must end, stay within a limit of
 * memory, and either complain or return rows that the mutation explains.
 *
 * <p>{@code -Dfuzz.reader} selects a reader, {@code -Dfuzz.seconds} is its CPU time, and {@code
 * -Dfuzz.seed} the first seed.
 */
class ReaderFuzzTest {
  /** The heap of {@code sampo import}. It limits all that a reader allocates, garbage too. */
  private static final long MAX_ALLOCATED_BYTES = 256 << 20;

  /** Only a reader that never ends takes this long, even on a busy machine. */
  private static final Duration HANG = Duration.ofMinutes(2);

  private static final int MAX_FINDINGS = 40;
  private static final TextOptions DETECTED =
      new TextOptions(null, null, null, null, List.of(), null);

  enum Reader {
    CSV(200),
    JSON(200),
    NUMPY(200),
    PARQUET(100),
    QDRANT(12);

    final int defaultSeeds;

    Reader(int defaultSeeds) {
      this.defaultSeeds = defaultSeeds;
    }
  }

  @TempDir Path folder;

  static Stream<Reader> readers() {
    var chosen = System.getProperty("fuzz.reader");
    return Stream.of(Reader.values())
        .filter(reader -> chosen == null || reader.name().equalsIgnoreCase(chosen));
  }

  @ParameterizedTest
  @MethodSource("readers")
  @Timeout(value = 1, unit = TimeUnit.DAYS) // each input has a limit of its own
  void damageIsReportedOrHarmless(Reader reader) throws Exception {
    var samples =
        switch (reader) {
          case CSV -> FuzzSample.csv();
          case JSON -> FuzzSample.json();
          case NUMPY -> FuzzSample.numpy();
          case PARQUET -> FuzzSample.parquet();
          case QDRANT -> FuzzSample.qdrant();
        };
    var originals = new ArrayList<Multiset<String>>();
    for (var sample : samples) {
      var file = Files.writeString(folder.resolve(sample.name()), sample.content(), ISO_8859_1);
      originals.add(read(reader, file).orElseThrow(() -> new AssertionError(file + " is invalid")));
    }
    var findings = new ArrayList<String>();
    int first = Integer.getInteger("fuzz.seed", 0);
    var end = cpuTime().plusSeconds(Long.getLong("fuzz.seconds", 0));
    int seed = first;
    for (;
        findings.size() < MAX_FINDINGS
            && (seed - first < reader.defaultSeeds || cpuTime().compareTo(end) < 0);
        seed++) {
      var sample = samples.get(seed % samples.size());
      var mutation = sample.mutate(new SplittableRandom(seed));
      var input = "seed %s, %s, %s: ".formatted(seed, sample.name(), mutation);
      try {
        check(reader, sample, mutation, originals.get(seed % samples.size()))
            .ifPresent(finding -> findings.add(input + finding));
      } catch (TimeoutException _) {
        findings.add(input + "the reader hangs");
        break; // its thread cannot be stopped
      }
    }
    System.out.printf("%s: seeds %s to %s%n", reader, first, seed - 1);
    assertThat(String.join("\n", findings)).isEmpty();
  }

  private Optional<String> check(
      Reader reader, FuzzSample sample, Mutation mutation, Multiset<String> original)
      throws Exception {
    var file = Files.write(folder.resolve(sample.name()), mutation.apply(sample.content()));
    long before = allocatedBytes();
    var task = new FutureTask<>(() -> read(reader, file));
    Thread.ofPlatform().daemon().start(task);
    Multiset<String> rows;
    try {
      rows = task.get(HANG.toSeconds(), TimeUnit.SECONDS).orElse(original);
    } catch (ExecutionException e) {
      var crash = Throwables.getRootCause(e);
      return Optional.of(crash + " at " + Stream.of(crash.getStackTrace()).limit(3).toList());
    }
    long allocated = allocatedBytes() - before;
    if (allocated > MAX_ALLOCATED_BYTES) {
      return Optional.of("the reader allocates " + (allocated >> 20) + " MiB");
    }
    int lost = Multisets.difference(original, rows).size();
    int invented = Multisets.difference(rows, original).size();
    return sample.tolerance().explains(mutation, lost, invented)
        ? Optional.empty()
        : Optional.of("%s rows are lost and %s invented, without a word".formatted(lost, invented));
  }

  /** Returns the rows, or empty if the user gets an error or a warning. */
  private Optional<Multiset<String>> read(Reader reader, Path file) {
    try {
      var rows = reader == Reader.QDRANT ? points(file) : rows(file);
      return Optional.of(rows).filter(found -> !found.isEmpty());
    } catch (CommandFailure | BadSnapshotException | RejectedException _) {
      return Optional.empty();
    }
  }

  private static Multiset<String> points(Path file) throws BadSnapshotException {
    var points = HashMultiset.<String>create();
    QdrantFixtures.points(file).forEach(point -> points.add(point.toString()));
    return points;
  }

  /** Leaves out the names of the columns, since one byte can change those for all rows. */
  private Multiset<String> rows(Path file) {
    var rows = HashMultiset.<String>create();
    var complaints = new ArrayList<Object>();
    try (var input =
            Input.open(
                List.of(file.toString()),
                _ -> false,
                InputStream.nullInputStream(),
                folder,
                DETECTED,
                complaints::add);
        var cursor = input.read()) {
      for (var row = cursor.next(); row != null; row = cursor.next()) {
        rows.add(JsonValues.toText(new ArrayList<>(row.values().values())));
        if (row.fault() != null) {
          complaints.add(row.fault());
        }
      }
    }
    return complaints.isEmpty() ? rows : HashMultiset.create();
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
