package io.sampo.node.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The program of {@code ./dev faults sweep}. It packs the selected {@link Combination}s into {@link
 * Round}s, and has a {@link SweepWorker} run them on a {@link FailingDisk}. If a node crashes that
 * process, the rounds in progress fail, and a new worker takes the rest.
 */
final class Sweep {
  private static final int ROUNDS_PER_PROGRESS_LINE = 10;

  /** The default of {@code JAVA_OPTS}, as in other tests. */
  private static final String QUICK_JIT = "-XX:TieredStopAtLevel=1 -Dsampo.simd=false";

  private final Path folder;
  private final List<String> arguments;
  private final SweepOptions options;
  private final List<SweepOptions.Run> runs;
  private final List<String> failures = new ArrayList<>();
  private final long startNanos = System.nanoTime();

  Sweep(Path folder, String... arguments) {
    this.folder = folder;
    this.arguments = List.of(arguments);
    this.options = SweepOptions.parse(arguments);
    this.runs = options.runs();
  }

  public static void main(String[] arguments) throws IOException {
    var folder =
        Path.of(System.getProperty("java.io.tmpdir"))
            .toRealPath()
            .resolve("sweep-" + ProcessHandle.current().pid());
    var sweep = new Sweep(folder, arguments);
    if (sweep.options.list) {
      sweep.combinations().map(Combination::name).sorted().forEach(System.out::println);
    } else if (sweep.run().isEmpty()) {
      LocalDisk.INSTANCE.delete(folder);
    } else {
      System.out.println("The log and the files of the failed rounds are in " + folder);
      System.exit(1);
    }
  }

  /** Returns the options that repeat these combinations. */
  static String repetition(List<? extends Combination> combinations, long seed) {
    return "--seed %d --only %s"
        .formatted(
            seed, combinations.stream().map(Combination::name).collect(Collectors.joining(",")));
  }

  /** Prints and returns the failures. */
  List<String> run() throws IOException {
    var library = FailingDisk.build(Files.createDirectories(folder));
    for (int next = 0; next < runs.size(); ) {
      next = follow(startWorker(library, next));
    }
    System.out.printf(
        "%d combinations in %d rounds and %d s: %d failures%n",
        combinations().count(), runs.size(), seconds(), failures.size());
    return failures;
  }

  private Stream<Combination> combinations() {
    return runs.stream().flatMap(run -> run.round().combinations().stream());
  }

  private Process startWorker(Path library, int firstRun) throws IOException {
    var command =
        new ArrayList<>(
            List.of(
                "--add-modules=jdk.incubator.vector",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:ReservedCodeCacheSize=160m",
                "-XX:+UseSerialGC",
                "-XX:ActiveProcessorCount=2",
                "-Xms1g",
                "-Xmn512m",
                "-XX:MetaspaceSize=256m",
                "-Xmx3g",
                // A stopped node keeps its WAL's buffer until its last timer has fired.
                "-XX:MaxDirectMemorySize=6g",
                "-XX:-CreateCoredumpOnCrash",
                "-XX:ErrorFile=" + folder.resolve("crash-%p.log"),
                "-D" + Patience.PROPERTY + "=" + options.patienceSeconds,
                "-cp",
                classPath(),
                SweepWorker.class.getName(),
                folder.toString(),
                Integer.toString(firstRun)));
    command.addAll(0, List.of(System.getenv().getOrDefault("JAVA_OPTS", QUICK_JIT).split(" +")));
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(arguments);
    var worker =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()));
    worker.environment().put("LD_PRELOAD", library.toString());
    return worker.start();
  }

  /** Puts another build's jars first. Their order by name has leveldb-api before leveldbjni. */
  private String classPath() {
    var jars =
        Optional.ofNullable(options.jars).stream()
            .flatMap(lib -> Folders.children(lib).stream())
            .map(Path::toString)
            .filter(name -> name.endsWith(".jar"));
    return Stream.concat(jars, Stream.of(System.getProperty("java.class.path")))
        .collect(Collectors.joining(":"));
  }

  /**
   * Collects a worker's reports until it exits, and returns the first run that it has not begun.
   */
  private int follow(Process worker) throws IOException {
    var unfinished = new TreeSet<Integer>();
    int next = 0;
    try (var lines = worker.errorReader(UTF_8)) {
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(SweepWorker.BEGIN)) {
          int number = Integer.parseInt(line.substring(SweepWorker.BEGIN.length()));
          unfinished.add(number);
          next = Math.max(next, number + 1);
          if (number > 0 && number % ROUNDS_PER_PROGRESS_LINE == 0) {
            System.out.printf(
                "Round %d of %d, after %d s and %d s of CPU%n",
                number,
                runs.size(),
                seconds(),
                worker.info().totalCpuDuration().orElse(Duration.ZERO).toSeconds());
          }
        } else if (line.startsWith(SweepWorker.END)) {
          unfinished.remove(Integer.parseInt(line.substring(SweepWorker.END.length())));
        } else if (line.startsWith(SweepWorker.FAILED)) {
          fail(line);
        } else {
          Files.writeString(folder.resolve("log"), line + "\n", StandardOpenOption.APPEND);
        }
      }
    }
    int exitCode = worker.onExit().join().exitValue();
    Violation.unless(next > 0, "the worker does not start; see %s", folder.resolve("log"));
    for (int number : unfinished) {
      var run = runs.get(number);
      fail(
          SweepWorker.FAILED
              + "%s (round-%d): unfinished when process %d exited with %d"
                  .formatted(
                      repetition(run.round().combinations(), run.seed()),
                      number,
                      worker.pid(),
                      exitCode));
    }
    return next;
  }

  private void fail(String line) {
    failures.add(line);
    System.out.println(line);
  }

  private long seconds() {
    return Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
  }
}
