package io.sampo.lifetime;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The options of {@code ./dev faults lifetime}.
 *
 * @param races whether the seeds are {@link Race}s instead of lives
 * @param steps the steps of a life, or the reads of a race
 * @param listener whether the cluster has one more peer, which is a listener
 * @param parallel the number of seeds that run side by side
 * @param shrinkRounds the most rounds that shrinking may take for one failure
 * @param siteSteps what happens if there are two sites
 * @param cold whether the peers have no page cache, and vectors are long enough for cold searches
 */
record Options(
    boolean races,
    int seeds,
    long from,
    int steps,
    int peers,
    boolean listener,
    int parallel,
    int shrinkRounds,
    boolean kills,
    boolean standalone,
    Set<Step> without,
    int sites,
    List<SiteStep> siteSteps,
    boolean cold) {
  static final String USAGE =
      "dev faults lifetime [--kind lives|reads] [--seeds N] [--from S] [--steps N] [--peers 1|3] [--sites 1|2]"
          + " [--listeners 0|1] [--parallel N] [--shrink ROUNDS] [--without kills,cluster,cache,STEP...]";

  static Options parse(String... arguments) {
    var given = new HashMap<String, String>();
    for (int i = 0; i < arguments.length; i += 2) {
      if (i + 1 == arguments.length) {
        throw new IllegalArgumentException(arguments[i] + " needs a value");
      }
      given.put(arguments[i], arguments[i + 1]);
    }
    var kind = Objects.requireNonNullElse(given.remove("--kind"), "lives");
    if (!List.of("lives", "reads").contains(kind)) {
      throw new IllegalArgumentException("the kinds are lives and reads");
    }
    boolean races = kind.equals("reads");
    int peers = number(given, "--peers", 1, 1);
    int listeners = number(given, "--listeners", 0, 0);
    if (listeners > (peers > 1 ? 1 : 0)) {
      throw new IllegalArgumentException(
          "only a cluster of several peers has a listener, and only one");
    }
    var omitted =
        Objects.requireNonNullElse(given.remove("--without"), "").toUpperCase(Locale.ROOT);
    var names = new HashSet<>(List.of(omitted.split(",")));
    names.remove("");
    int sites = number(given, "--sites", 1, 1);
    var siteSteps = new ArrayList<>(List.of(SiteStep.values()));
    siteSteps.removeIf(step -> names.remove(step.name()));
    boolean cold = names.remove("CACHE");
    var options =
        new Options(
            races,
            number(given, "--seeds", 100, 1),
            number(given, "--from", 1, 0),
            number(given, "--steps", races ? 70 : 100, 1),
            peers,
            listeners == 1,
            number(given, "--parallel", races ? 2 : peers == 1 ? 50 : 20, 1),
            number(given, "--shrink", 8, 0),
            !names.remove("KILLS"),
            names.remove("CLUSTER"),
            names.stream().map(Step::valueOf).collect(Collectors.toSet()),
            sites,
            siteSteps,
            cold);
    if (sites > 2 || (sites == 2 && (peers > 1 || options.standalone() || cold))) {
      throw new IllegalArgumentException(
          "there are one or two sites, and two start with one ordinary peer each");
    }
    if (races && (sites > 1 || options.listener() || cold || !options.without().isEmpty())) {
      throw new IllegalArgumentException(
          "reads have one site and no listener, and can only be without kills or cluster");
    }
    if (options.standalone() && peers > 1) {
      throw new IllegalArgumentException("several peers need a cluster");
    }
    if (!given.isEmpty()) {
      throw new IllegalArgumentException("unknown options " + given.keySet());
    }
    return options;
  }

  private static int number(Map<String, String> given, String name, int usual, int least) {
    var text = given.remove(name);
    int number = text == null ? usual : Integer.parseInt(text);
    if (number < least) {
      throw new IllegalArgumentException(name + " must be at least " + least);
    }
    return number;
  }

  List<Plan> plans() {
    return LongStream.range(from, from + seeds).mapToObj(seed -> Plan.draw(seed, this)).toList();
  }

  /** Returns the command that runs one of the seeds alone. */
  String commandFor(long seed) {
    var omitted = new TreeSet<String>();
    without.forEach(step -> omitted.add(step.name().toLowerCase(Locale.ROOT)));
    if (!kills) {
      omitted.add("kills");
    }
    if (standalone) {
      omitted.add("cluster");
    }
    if (cold) {
      omitted.add("cache");
    }
    return "./dev faults lifetime --from %d --seeds 1 --steps %d --peers %d"
            .formatted(seed, steps, peers)
        + (races ? " --kind reads" : "")
        + (listener ? " --listeners 1" : "")
        + (omitted.isEmpty() ? "" : " --without " + String.join(",", omitted));
  }
}
