package io.sampo.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command line of {@code ./dev faults}. An option means the same in every kind that takes it.
 */
public final class Options {
  private static final String OF_LIVES = "seed seeds steps peers parallel without ";
  private static final String OF_SOAKS = "seed seeds hours minutes peers without launcher report ";

  /** What runs, with the options that it takes. */
  public enum Kind {
    LIFETIME(OF_LIVES + "sites listeners shrink"),
    READS(OF_LIVES),
    /** Operator, health and history rounds, which share the time. */
    SOAK(OF_SOAKS),
    HISTORY(OF_SOAKS + "only seconds replicas factor ordering consistency disk"),
    OPERATOR(OF_SOAKS + "only"),
    HEALTH(OF_SOAKS + "only"),
    CALM("seed hours minutes peers launcher report"),
    MIXED("seed launcher"),
    UPGRADE("launcher"),
    MALFORMED("seed seeds only bodies extreme verbose");

    private final String options;

    Kind(String options) {
      this.options = options;
    }
  }

  /** The collection of a history round. */
  public enum Consistency {
    UNSET,
    DEFAULT,
    LINEARIZABLE
  }

  @Parameters public Kind kind = Kind.SOAK;

  /** The first seed. Each further life or round takes the next number. */
  @Option(names = {"--seed", "--from"})
  private Optional<Long> seed = Optional.empty();

  @Option(names = {"--seeds", "--rounds"})
  public Optional<Integer> seeds = Optional.empty();

  @Option(names = "--hours")
  private double hours;

  @Option(names = "--minutes")
  private long minutes;

  /** The steps of a life, or the reads of a race. */
  @Option(names = "--steps")
  private Optional<Integer> steps = Optional.empty();

  @Option(names = "--peers")
  public Optional<Integer> peers = Optional.empty();

  @Option(names = "--listeners")
  public int listeners;

  @Option(names = "--sites")
  public int sites = 1;

  /** The number of seeds that run side by side. */
  @Option(names = "--parallel")
  private Optional<Integer> parallel = Optional.empty();

  /** The most rounds that shrinking may take for one failure. */
  @Option(names = "--shrink")
  public int shrinkRounds = 8;

  /** The faults, steps or endpoints to use, in place of random ones or of all. */
  @Option(names = "--only", split = ",")
  public List<String> only = new ArrayList<>();

  /** The faults and steps that are left out, and the mechanisms that are switched off. */
  @Option(names = "--without", split = ",")
  private List<String> without = new ArrayList<>();

  /** Starts another build. {@code --released} of {@code ./dev} sets it. */
  @Option(names = "--launcher")
  public Optional<Path> launcher = Optional.empty();

  /** A file that also receives the summary. */
  @Option(names = "--report")
  public Optional<Path> report = Optional.empty();

  /** How long the faults of a history round go on. */
  @Option(names = "--seconds")
  public int seconds = 40;

  /** Drawn for each history round if empty, like the next three. */
  @Option(names = "--replicas")
  public Optional<Integer> replicas = Optional.empty();

  @Option(names = "--factor")
  public Optional<Integer> factor = Optional.empty();

  @Option(names = "--ordering")
  public Optional<String> ordering = Optional.empty();

  @Option(names = "--consistency")
  public Optional<Consistency> consistency = Optional.empty();

  /** The size of each peer's disk in history rounds, such as {@code 256m}. */
  @Option(names = "--disk")
  public Optional<String> disk = Optional.empty();

  /** The malformed requests of each kind for each endpoint. */
  @Option(names = "--bodies")
  public int bodies = 10_000;

  @Option(names = "--extreme")
  public int extreme = 20_000;

  @Option(names = "--verbose")
  public boolean isVerbose;

  private final long anySeed = Math.floorMod(System.nanoTime(), 1_000_000);
  private final StringBuilder repeated = new StringBuilder();

  private Options() {}

  /** Parses a kind and its options, which may also be one text with spaces between them. */
  public static Options parse(String... arguments) {
    var options = new Options();
    var words = arguments.length == 1 ? arguments[0].split(" ") : arguments;
    var parser = new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true);
    for (var given : parser.parseArgs(words).matchedOptionsSet()) {
      var name = given.names()[0];
      require(
          List.of(options.kind.options.split(" ")).contains(name.substring(2)),
          name + " is for another kind");
      if (!name.matches("--(seeds?|hours|minutes|report)")) {
        options.repeated.append(
            " %s %s".formatted(name, String.join(",", given.originalStringValues())));
      }
    }
    var counts =
        Stream.of(options.seeds, options.steps, options.peers, options.parallel, options.replicas);
    require(
        counts.flatMap(Optional::stream).allMatch(count -> count > 0),
        "a count must be at least 1");
    return options;
  }

  /** Rejects the command line unless a condition holds. */
  public static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new CommandLine.PicocliException(otherwise);
    }
  }

  /** Returns the first seed, which by default is 1 for the kinds whose seeds are cheap. */
  public long seed() {
    return seed.orElse(hasLives() || kind == Kind.MALFORMED ? 1 : anySeed);
  }

  private boolean hasLives() {
    return kind == Kind.LIFETIME || kind == Kind.READS;
  }

  /** Returns the seeds of the lives or races. */
  public LongStream seeds() {
    return LongStream.range(seed(), seed() + seeds.orElse(100));
  }

  /** Returns the time for which a soak starts new rounds. */
  public Duration length() {
    var given = Duration.ofMinutes(minutes + (long) (hours * 60));
    return given.isPositive()
        ? given
        : seeds.isPresent() ? Duration.ofDays(365) : Duration.ofMinutes(20);
  }

  public int steps() {
    return steps.orElse(kind == Kind.READS ? 70 : 100);
  }

  public int peers() {
    return peers.orElse(hasLives() ? 1 : 3);
  }

  public int parallel() {
    return parallel.orElse(kind == Kind.READS ? 2 : peers() == 1 ? 50 : 20);
  }

  /** Returns whether {@code --without} names a word or a constant, in any case. */
  public boolean omits(Object name) {
    return without.stream().anyMatch(name.toString()::equalsIgnoreCase);
  }

  /** Rejects the command line if {@code --without} names anything else. */
  public void requireOmitsOnly(Collection<?> known) {
    for (var name : without) {
      require(
          known.stream().anyMatch(one -> name.equalsIgnoreCase(one.toString())),
          "--without takes " + known);
    }
  }

  /** Returns the command that runs one of the seeds alone. */
  public String commandFor(Kind one, long single) {
    return "./dev faults %s --seed %d --seeds 1%s"
        .formatted(one.name().toLowerCase(Locale.ROOT), single, repeated);
  }
}
