package io.sampo.node.sweep;

import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.logging.Logging;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * The process in which all nodes run. Its arguments are a folder, the number of its first run, and
 * the sweep's options. It logs to standard output, and reports to {@link Sweep} on standard error.
 */
final class SweepWorker {
  static final String BEGIN = "BEGIN ";
  static final String END = "END ";
  static final String FAILED = "FAILED ";

  private static final int MAX_MESSAGE_CHARS = 900;

  /**
   * A stopped node leaves heap and direct memory behind, so a new process takes over after this
   * many.
   */
  private static final int MAX_RUNS = 40;

  /** It also leaves mappings, of which Linux allows 65,530 by default. */
  private static final int MAX_MAPPINGS = 35_000;

  private SweepWorker() {}

  public static void main(String[] arguments) throws IOException {
    var _ =
        ProcessHandle.current()
            .parent()
            .orElseThrow()
            .onExit()
            .thenRun(() -> Runtime.getRuntime().halt(1));
    // Merges would starve among so many nodes. They keep the normal priority if the process's first
    // thread, which only waits, has another scheduling policy.
    Folders.run("chrt", "--batch", "--pid", "0", Long.toString(ProcessHandle.current().pid()));
    var folder = Path.of(arguments[0]);
    var defaults = (ConfigLoadResult.Valid) ConfigLoader.load(folder, Map.of(), Optional.empty());
    Logging.configure(defaults.settings().config());
    var options = SweepOptions.parse(Arrays.copyOfRange(arguments, 2, arguments.length));
    var runs = options.runs();
    var templateFolder = Files.createTempDirectory(folder, "templates");
    var templates = new Template.Pool(templateFolder);
    var lanes = new Semaphore(options.parallel);
    int first = Integer.parseInt(arguments[1]);
    for (int number : IntStream.range(first, runs.size()).limit(MAX_RUNS).toArray()) {
      if (Files.readAllLines(Path.of("/proc/self/maps")).size() > MAX_MAPPINGS) {
        break;
      }
      int taken = Math.min(options.parallel, runs.get(number).round().lanes());
      lanes.acquireUninterruptibly(taken);
      System.err.println(BEGIN + number);
      Thread.ofPlatform()
          .start(() -> {
            try {
              run(number, runs.get(number), folder, templates);
            } finally {
              lanes.release(taken);
            }
          });
    }
    lanes.acquireUninterruptibly(options.parallel);
    LocalDisk.INSTANCE.delete(templateFolder);
    System.exit(0);
  }

  private static void run(int number, SweepOptions.Run run, Path parent, Template.Pool templates) {
    var folder = parent.resolve("round-" + number);
    var context = new Reporter(run.seed(), templates, number, new AtomicInteger());
    try {
      run.round().run(folder, context);
    } catch (IOException | RuntimeException e) {
      context.fail(run.round().combinations(), "as a whole", e);
    }
    if (context.failures.get() == 0) {
      LocalDisk.INSTANCE.delete(folder);
    }
    System.err.println(END + number);
  }

  private record Reporter(long seed, Template.Pool templates, int number, AtomicInteger failures)
      implements Round.Context {
    @Override
    public void fail(
        List<? extends Combination> suspects, String circumstances, Exception failure) {
      failures.incrementAndGet();
      LoggerFactory.getLogger(SweepWorker.class)
          .error("round-{} failed, {}", number, circumstances, failure);
      var message =
          (failure instanceof Violation ? String.valueOf(failure.getMessage()) : failure.toString())
              .replaceAll("\\s+", " ");
      System.err.println(
          FAILED
              + "%s (round-%d, %s): %s"
                  .formatted(
                      Sweep.repetition(suspects, seed),
                      number,
                      circumstances,
                      message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS))));
    }
  }
}
