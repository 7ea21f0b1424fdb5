package io.sampo.node.sweep;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The command line of {@code ./dev faults sweep}. */
final class SweepOptions {
  @Option(names = "--only", split = ",")
  List<String> only = new ArrayList<>();

  @Option(names = "--without", split = ",")
  List<String> without = new ArrayList<>();

  @Option(names = "--sample")
  int sample = Integer.MAX_VALUE;

  @Option(names = "--seed")
  long seed = 1;

  @Option(names = "--seeds")
  int seeds = 1;

  /** The rounds to skip, to continue an interrupted sweep. */
  @Option(names = "--skip")
  int skip;

  @Option(names = "--parallel")
  int parallel = 4;

  @Option(names = "--patience")
  int patienceSeconds = Patience.DEFAULT_SECONDS;

  @Option(names = "--list")
  boolean list;

  /** The {@code lib} folder of another build to test. */
  @Option(names = "--jars")
  @Nullable Path jars;

  /** A round and its seed. */
  record Run(Round round, long seed) {}

  static SweepOptions parse(String... arguments) {
    return CommandLine.populateCommand(new SweepOptions(), arguments);
  }

  List<Run> runs() {
    var runs = new ArrayList<Run>();
    for (long each = seed; each < seed + seeds; each++) {
      for (var round : Round.plan(select(each))) {
        runs.add(new Run(round, each));
      }
    }
    return runs.stream().skip(skip).toList();
  }

  private List<Combination> select(long drawSeed) {
    var all = Combination.all();
    for (var pattern : Stream.concat(only.stream(), without.stream()).toList()) {
      if (all.stream().noneMatch(one -> matches(one, List.of(pattern)))) {
        throw new IllegalArgumentException("no combination matches " + pattern + "; see --list");
      }
    }
    var drawn = new ArrayList<>(all);
    drawn.removeIf(one -> matches(one, without) || (!only.isEmpty() && !matches(one, only)));
    Collections.shuffle(drawn, new Random(drawSeed));
    return all.stream()
        .filter(drawn.stream().limit(sample).collect(Collectors.toSet())::contains)
        .toList();
  }

  /** Returns true if the name has all words of one pattern. Both separate them with slashes. */
  private static boolean matches(Combination combination, List<String> patterns) {
    var words = new ArrayList<>(List.of(combination.name().split("/")));
    if (combination instanceof Damage damage) {
      words.add(Combination.nameOf(damage.kind().part));
    }
    return patterns.stream().anyMatch(pattern -> words.containsAll(List.of(pattern.split("/"))));
  }
}
