package io.sampo.fault;

import io.sampo.harness.Dice;
import io.sampo.harness.Options;
import io.sampo.harness.Options.Consistency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The parameters of a consistency test round.
 *
 * @param shards 0 for an <i>unset</i> collection, which names at most its replication factor
 * @param copies replication factor, or 0 if it is not named
 * @param factor write consistency factor
 * @param ordering the write ordering of all writes, or {@code mixed}
 * @param linearizable whether the collection is, and its history is checked for that
 */
record RoundSettings(
    long seed,
    int shards,
    int copies,
    int factor,
    String ordering,
    Duration length,
    Set<ClusterFault> faults,
    boolean linearizable) {

  private static final List<String> ORDERINGS =
      List.of("weak", "weak", "medium", "strong", "mixed");

  RoundSettings {
    faults = Set.copyOf(faults);
  }

  /** Chooses random settings from the seed. */
  static RoundSettings drawn(long seed, Duration length, Set<ClusterFault> faults) {
    var dice = new Dice(seed);
    return new RoundSettings(
        seed,
        dice.between(1, 3),
        dice.between(2, 3),
        dice.between(1, 2),
        dice.pick(ORDERINGS),
        length,
        faults,
        false);
  }

  /** Returns a soak's round. Only an unset one loses disks. */
  static RoundSettings of(Options options, long seed, Set<ClusterFault> faults) {
    var length = Duration.ofSeconds(options.seconds);
    boolean isFree =
        Stream.of(options.replicas, options.factor, options.ordering).allMatch(Optional::isEmpty);
    var bySeed =
        isFree && seed % 4 == 0
            ? Consistency.UNSET
            : seed % 2 == 0 ? Consistency.DEFAULT : Consistency.LINEARIZABLE;
    var consistency = options.consistency.orElse(bySeed);
    if (consistency == Consistency.UNSET) {
      // The previous release keeps one replica by default, which no partition can make stale.
      int copies = options.launcher.isPresent() && new Dice(seed).oneIn(2) ? options.peers() : 0;
      return new RoundSettings(
          seed, 0, options.replicas.orElse(copies), 0, "weak", length, faults, false);
    }
    var drawn = drawn(seed, length, ClusterFault.except(faults, ClusterFault::losesDisk));
    boolean linearizable = consistency == Consistency.LINEARIZABLE;
    return new RoundSettings(
        seed,
        drawn.shards,
        options.replicas.orElse(drawn.copies),
        options.factor.orElse(drawn.factor),
        options.ordering.orElse(linearizable ? "mixed" : drawn.ordering),
        length,
        drawn.faults,
        linearizable);
  }

  boolean isUnset() {
    return shards == 0;
  }

  RoundSettings copies(int number, int needed) {
    return new RoundSettings(seed, shards, number, needed, ordering, length, faults, linearizable);
  }

  /** Returns the same round with a linearizable collection, and every ordering. */
  RoundSettings asLinearizable() {
    return new RoundSettings(seed, shards, copies, factor, "mixed", length, faults, true);
  }

  /**
   * Returns the fault of disks with which a linearizable round begins. Such rounds have every other
   * seed of a soak, and so take those faults in turn.
   */
  Optional<ClusterFault> openingFault() {
    var ofDisks = Stream.of(ClusterFault.values()).filter(ClusterFault::needsDisk).toList();
    return Optional.of(ofDisks.get(Math.floorMod(seed / 2, ofDisks.size())))
        .filter(fault -> linearizable && faults.contains(fault));
  }

  /** Returns the collection's metadata as JSON. */
  String metadata() {
    if (!linearizable) {
      return "{}";
    }
    return "{'sampo_consistency': 'linearizable'%s}"
        .formatted(needsTwoInSync() ? ", 'sampo_min_in_sync': 2" : "");
  }

  private boolean needsTwoInSync() {
    return linearizable && copies > 2 && factor > 1;
  }

  @Override
  public String toString() {
    if (isUnset()) {
      var but = copies == 0 ? "" : " but " + copies + " replicas";
      return "seed %d: no settings%s, %d s".formatted(seed, but, length.toSeconds());
    }
    return "seed %d: %d shards of %d replicas, factor %d, %s ordering, %s%s%d s"
        .formatted(
            seed,
            shards,
            copies,
            factor,
            ordering,
            linearizable ? "linearizable, " : "",
            needsTwoInSync() ? "2 in sync, " : "",
            length.toSeconds());
  }
}
