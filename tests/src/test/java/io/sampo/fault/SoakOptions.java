package io.sampo.fault;

import io.sampo.fault.operator.Equipment;
import io.sampo.fault.operator.RoundPlan;
import io.sampo.fault.operator.RoundStep;
import io.sampo.peers.SmallDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The command-line options of {@code ./dev faults soak}.
 *
 * @param kinds the kinds of round, which share the time
 * @param peers random per operator round if empty
 * @param steps those of each operator round; random if empty
 * @param launcher starts another build
 * @param copies replication factor; random per round if empty, like factor and ordering
 * @param consistency {@code unset}, {@code default} or {@code linearizable}; by seed if empty
 * @param without what is switched off: the peers' fencing, or the faults of clocks or disks
 * @param disk size of each peer's disk in history rounds, such as {@code 256m}; empty without
 *     faults of disks
 * @param report a file that also receives the summary
 */
record SoakOptions(
    Duration length,
    int rounds,
    long seed,
    Set<Kind> kinds,
    Optional<Integer> peers,
    List<RoundStep> steps,
    Optional<String> launcher,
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
  private static final int HISTORY_PEERS = 3;
  private static final Duration DEFAULT_LENGTH = Duration.ofMinutes(20);

  /** The options that select one kind of round, because the others have no use for them. */
  private static final Pattern OF_HISTORIES =
      Pattern.compile("--(seconds|replicas|factor|ordering|consistency|only|disk)");

  private static final Pattern OF_OPERATORS = Pattern.compile("--(steps|launcher)");

  enum Kind {
    OPERATOR,
    /** An operator round in which peers are sick. */
    HEALTH,
    HISTORY,
    /** One operator round without faults, on slow disks. It runs only if it is asked for. */
    CALM
  }

  SoakOptions {
    kinds = Set.copyOf(kinds);
    steps = List.copyOf(steps);
    faults = Set.copyOf(faults);
    if (kinds.isEmpty()) {
      throw new IllegalArgumentException("these options are for different kinds of round");
    }
    if (kinds.contains(Kind.CALM) && rounds != Integer.MAX_VALUE) {
      throw new IllegalArgumentException("--kind calm takes --minutes or --hours, not --rounds");
    }
    without = Set.copyOf(without);
    if (!Set.of("unset", "default", "linearizable").containsAll(consistency.stream().toList())) {
      throw new IllegalArgumentException("--consistency takes unset, default or linearizable");
    }
    if (!Set.of("fencing", "clocks", "disks").containsAll(without)) {
      throw new IllegalArgumentException("--without takes fencing, clocks and disks");
    }
  }

  static SoakOptions of(String[] arguments) {
    Duration length =
        List.of(arguments).contains("--rounds") ? Duration.ofDays(365) : DEFAULT_LENGTH;
    int rounds = Integer.MAX_VALUE;
    long seed = System.nanoTime() % 1_000_000;
    var kinds = EnumSet.allOf(Kind.class);
    if (!List.of(arguments).contains("--kind")) {
      kinds.remove(Kind.CALM);
    }
    Optional<Integer> peers = Optional.empty();
    List<RoundStep> steps = List.of();
    Optional<String> launcher = Optional.empty();
    Duration round = Duration.ofSeconds(ROUND_SECONDS);
    Optional<Integer> copies = Optional.empty();
    Optional<Integer> factor = Optional.empty();
    Optional<String> ordering = Optional.empty();
    Optional<String> consistency = Optional.empty();
    var without = new HashSet<String>();
    Set<ClusterFault> faults = EnumSet.allOf(ClusterFault.class);
    Optional<String> disk = Optional.empty();
    Optional<Path> report = Optional.empty();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      var value = arguments[i + 1];
      if (OF_HISTORIES.matcher(arguments[i]).matches()) {
        kinds.retainAll(Set.of(Kind.HISTORY));
      } else if (OF_OPERATORS.matcher(arguments[i]).matches()
          && !List.of(arguments).contains("history")) {
        kinds.retainAll(Set.of(Kind.OPERATOR));
      }
      switch (arguments[i]) {
        case "--kind" -> kinds.retainAll(constants(Kind.class, value));
        case "--steps" -> steps = Stream.of(value.split(",", -1)).map(RoundStep::parse).toList();
        case "--launcher" -> launcher = Optional.of(value);
        case "--hours" -> length = Duration.ofMinutes((long) (Double.parseDouble(value) * 60));
        case "--minutes" -> length = Duration.ofMinutes(Long.parseLong(value));
        case "--rounds" -> rounds = Integer.parseInt(value);
        case "--seed" -> seed = Long.parseLong(value);
        case "--peers" -> peers = Optional.of(Integer.parseInt(value));
        case "--seconds" -> round = Duration.ofSeconds(Long.parseLong(value));
        case "--replicas" -> copies = Optional.of(Integer.parseInt(value));
        case "--factor" -> factor = Optional.of(Integer.parseInt(value));
        case "--ordering" -> ordering = Optional.of(value);
        case "--consistency" -> consistency = Optional.of(value);
        case "--without" -> without.addAll(List.of(value.split(",", -1)));
        case "--only" -> faults = EnumSet.copyOf(constants(ClusterFault.class, value));
        case "--disk" -> disk = Optional.of(value);
        case "--report" -> report = Optional.of(Path.of(value));
        default -> throw new IllegalArgumentException("no option " + arguments[i]);
      }
    }
    if (arguments.length % 2 != 0) {
      throw new IllegalArgumentException("each option takes a value");
    }
    if (without.contains("fencing")) {
      kinds.retainAll(Set.of(Kind.HISTORY));
    }
    if (!SmallDisk.isPossible()) {
      without.add("disks");
    }
    if (without.contains("disks")) {
      faults.removeAll(Nemesis.OF_DISKS);
    }
    if (faults.isEmpty()) {
      throw new IllegalArgumentException("--only leaves no fault; those of disks need root");
    }
    boolean needsDisks = faults.stream().anyMatch(Nemesis.OF_DISKS::contains);
    disk = Optional.of(disk.orElse(SmallDisk.DEFAULT_SIZE)).filter(_ -> needsDisks);
    return new SoakOptions(
        length,
        rounds,
        seed,
        kinds,
        peers,
        steps,
        launcher,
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

  private static <T extends Enum<T>> List<T> constants(Class<T> type, String names) {
    return Stream.of(names.split(",", -1))
        .map(name -> Enum.valueOf(type, name.toUpperCase(Locale.ROOT)))
        .toList();
  }

  Duration lengthPerKind() {
    return length.dividedBy(kinds.size());
  }

  int historyPeers() {
    return peers.orElse(HISTORY_PEERS);
  }

  /** Returns the plan of an operator round, numbered from 0. */
  RoundPlan operatorRound(int number) {
    var drawn = RoundPlan.drawn(seed + number);
    if (steps.stream().anyMatch(step -> !step.needs().isEmpty())) {
      drawn = RoundPlan.ofSickPeers(seed + number);
    }
    return drawn
        .withPeers(peers.orElse(drawn.peers()))
        .withSteps(steps.isEmpty() ? drawn.steps() : steps);
  }

  /** Returns the plan of a health round, numbered from 0. */
  RoundPlan healthRound(int number) {
    var drawn = RoundPlan.ofSickPeers(seed + number);
    var plan = drawn.withPeers(peers.orElse(drawn.peers()));
    plan = without.contains("disks") ? plan.without(Equipment.DISKS) : plan;
    return without.contains("clocks") ? plan.without(Equipment.CLOCKS) : plan;
  }

  RoundPlan calmRound() {
    var plan = RoundPlan.calm(seed, lengthPerKind());
    return plan.withPeers(peers.orElse(plan.peers()));
  }

  /** Returns the settings of a history round, numbered from 0. */
  RoundSettings round(int number) {
    boolean isFree = copies.isEmpty() && factor.isEmpty() && ordering.isEmpty();
    if (consistency.map("unset"::equals).orElse(isFree && (seed + number) % 4 == 0)) {
      return RoundSettings.unset(seed + number, round, faults);
    }
    var kept = new HashSet<>(faults);
    kept.removeAll(Nemesis.LOSSES);
    var drawn = RoundSettings.drawn(seed + number, round, kept);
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
    return "--seed %d --peers %d --seconds %d".formatted(seed, historyPeers(), round.toSeconds())
        + consistency.map(level -> " --consistency " + level).orElse("")
        + (without.isEmpty() ? "" : " --without " + String.join(",", new TreeSet<>(without)))
        + disk.map(size -> " --disk " + size).orElse("");
  }
}
