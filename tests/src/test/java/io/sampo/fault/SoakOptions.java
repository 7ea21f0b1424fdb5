package io.sampo.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The command-line options of {@code ./dev soak}.
 *
 * @param copies replication factor; random per round if empty, like factor and ordering
 * @param consistency {@code default} or {@code linearizable}; alternates by seed if empty
 * @param without what is switched off: the peers' {@code fencing}, or the skewing of {@code clocks}
 * @param disk size of each peer's disk, such as {@code 256m}, which is occasionally filled
 * @param report a file that also receives the summary
 */
record SoakOptions(
    Duration length,
    int rounds,
    long seed,
    int peers,
    Duration round,
    Optional<Integer> copies,
    Optional<Integer> factor,
    Optional<String> ordering,
    Optional<String> consistency,
    Set<String> without,
    Set<ClusterFault> faults,
    Optional<String> disk,
    Optional<Path> report) {

  private static final int ROUND_SECONDS = 40;

  SoakOptions {
    faults = Set.copyOf(faults);
    without = Set.copyOf(without);
    if (!Set.of("default", "linearizable").containsAll(consistency.stream().toList())) {
      throw new IllegalArgumentException("--consistency takes default or linearizable");
    }
    if (!Set.of("fencing", "clocks").containsAll(without)) {
      throw new IllegalArgumentException("--without takes fencing, clocks or both");
    }
  }

  static SoakOptions of(String[] arguments) {
    Duration length = Duration.ofDays(365);
    int rounds = Integer.MAX_VALUE;
    long seed = System.nanoTime() % 1_000_000;
    int peers = 3;
    Duration round = Duration.ofSeconds(ROUND_SECONDS);
    Optional<Integer> copies = Optional.empty();
    Optional<Integer> factor = Optional.empty();
    Optional<String> ordering = Optional.empty();
    Optional<String> consistency = Optional.empty();
    var without = new HashSet<String>();
    Set<ClusterFault> faults = Nemesis.FAULTS;
    Optional<String> disk = Optional.empty();
    Optional<Path> report = Optional.empty();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      var value = arguments[i + 1];
      switch (arguments[i]) {
        case "--hours" -> length = Duration.ofMinutes((long) (Double.parseDouble(value) * 60));
        case "--minutes" -> length = Duration.ofMinutes(Long.parseLong(value));
        case "--rounds" -> rounds = Integer.parseInt(value);
        case "--seed" -> seed = Long.parseLong(value);
        case "--peers" -> peers = Integer.parseInt(value);
        case "--seconds" -> round = Duration.ofSeconds(Long.parseLong(value));
        case "--replicas" -> copies = Optional.of(Integer.parseInt(value));
        case "--factor" -> factor = Optional.of(Integer.parseInt(value));
        case "--ordering" -> ordering = Optional.of(value);
        case "--consistency" -> consistency = Optional.of(value);
        case "--without" -> without.addAll(List.of(value.split(",", -1)));
        case "--only" -> faults = only(value);
        case "--disk" -> disk = Optional.of(value);
        case "--report" -> report = Optional.of(Path.of(value));
        default -> throw new IllegalArgumentException("no option " + arguments[i]);
      }
    }
    if (arguments.length % 2 != 0) {
      throw new IllegalArgumentException("each option takes a value");
    }
    if (disk.isPresent()) {
      faults = EnumSet.copyOf(faults);
      faults.add(ClusterFault.DISK_FULL);
    }
    return new SoakOptions(
        length,
        rounds,
        seed,
        peers,
        round,
        copies,
        factor,
        ordering,
        consistency,
        without,
        faults,
        disk,
        report);
  }

  private static Set<ClusterFault> only(String names) {
    var faults = EnumSet.noneOf(ClusterFault.class);
    for (var name : names.split(",", -1)) {
      faults.add(ClusterFault.valueOf(name.toUpperCase(Locale.ROOT)));
    }
    return faults;
  }

  /** Returns the settings of a round, numbered from 0. */
  RoundSettings round(int number) {
    var drawn = RoundSettings.drawn(seed + number, round, faults);
    if (consistency.map("linearizable"::equals).orElse(drawn.seed() % 2 != 0)) {
      drawn = drawn.asLinearizable();
    }
    return drawn
        .copies(copies.orElse(drawn.copies()), factor.orElse(drawn.factor()))
        .ordering(ordering.orElse(drawn.ordering()));
  }

  boolean hasFencing() {
    return !without.contains("fencing");
  }

  boolean hasLinearizableRounds() {
    return consistency.map("linearizable"::equals).orElse(true);
  }

  boolean skewsClocks() {
    return hasLinearizableRounds() && !without.contains("clocks");
  }

  @Override
  public String toString() {
    return "--seed %d --peers %d --seconds %d".formatted(seed, peers, round.toSeconds())
        + consistency.map(level -> " --consistency " + level).orElse("")
        + (without.isEmpty() ? "" : " --without " + String.join(",", new TreeSet<>(without)))
        + disk.map(size -> " --disk " + size).orElse("");
  }
}
