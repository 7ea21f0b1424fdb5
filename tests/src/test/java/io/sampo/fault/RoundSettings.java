package io.sampo.fault;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * The parameters of a consistency test round.
 *
 * @param copies replication factor, or 0 for a collection without any setting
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

  /** Creates the settings of a round with the default consistency. */
  RoundSettings(
      long seed,
      int shards,
      int copies,
      int factor,
      String ordering,
      Duration length,
      Set<ClusterFault> faults) {
    this(seed, shards, copies, factor, ordering, length, faults, false);
  }

  /** Chooses random settings from the seed. */
  static RoundSettings drawn(long seed, Duration length, Set<ClusterFault> faults) {
    var random = new Random(seed * 77_003L);
    return new RoundSettings(
        seed,
        random.nextInt(1, 4),
        random.nextInt(2, 4),
        random.nextInt(1, 3),
        ORDERINGS.get(random.nextInt(ORDERINGS.size())),
        length,
        faults);
  }

  /**
   * Returns the settings of a round whose collection and writes have none, and that loses disks.
   */
  static RoundSettings unset(long seed, Duration length, Set<ClusterFault> faults) {
    return new RoundSettings(seed, 0, 0, 0, "weak", length, faults);
  }

  boolean isUnset() {
    return copies == 0;
  }

  RoundSettings copies(int number, int needed) {
    return new RoundSettings(seed, shards, number, needed, ordering, length, faults, linearizable);
  }

  RoundSettings ordering(String all) {
    return new RoundSettings(seed, shards, copies, factor, all, length, faults, linearizable);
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
    return Optional.of(Nemesis.OF_DISKS.get(Math.floorMod(seed / 2, Nemesis.OF_DISKS.size())))
        .filter(fault -> linearizable && faults.contains(fault));
  }

  /** Returns the collection's metadata as JSON. */
  String metadata() {
    if (!linearizable) {
      return "{}";
    }
    return "{\"sampo_consistency\": \"linearizable\"%s}"
        .formatted(needsTwoInSync() ? ", \"sampo_min_in_sync\": 2" : "");
  }

  private boolean needsTwoInSync() {
    return linearizable && copies > 2 && factor > 1;
  }

  @Override
  public String toString() {
    if (isUnset()) {
      return "seed %d: no settings, %d s".formatted(seed, length.toSeconds());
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
