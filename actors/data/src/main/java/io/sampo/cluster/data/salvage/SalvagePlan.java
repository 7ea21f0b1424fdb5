package io.sampo.cluster.data.salvage;

import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.Stamp;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Decides which replicas are current, and which operations must be replayed for that. Pure.
 *
 * <p>The keeper has had every acknowledged write, so its operations are the target. If it has lost
 * its manifest or WAL records, the donors' operations stand in for those that it cannot name.
 */
final class SalvagePlan {
  /**
   * The operations that a replica has.
   *
   * @param flushed those in its files; empty if its manifest is lost
   * @param logged the unflushed ones that are intact
   * @param last for a donor without a manifest, the last one that it has logged
   */
  record Holding(Optional<VersionVector> flushed, VersionVector logged, Optional<Stamp> last) {
    VersionVector known() {
      return flushed.orElse(VersionVector.NONE).with(logged);
    }

    boolean has(Stamp stamp) {
      return known().has(stamp) || last.equals(Optional.of(stamp));
    }
  }

  /**
   * The last in-sync replica.
   *
   * @param history the last operations in its WAL, flushed or not, in order
   * @param lostRecords the most unflushed events that it has lost; empty if its WAL is gone
   * @param endsInGap true if no operation follows the last lost event
   */
  record Keeper(Holding holding, List<Stamp> history, OptionalLong lostRecords, boolean endsInGap) {
    boolean hasWholeWal() {
      return lostRecords.equals(OptionalLong.of(0));
    }
  }

  private final Keeper keeper;
  private final List<Holding> donors;
  private final VersionVector all;
  private final VersionVector target;

  /** The operations in the files of each current replica, as far as they matter for the replay. */
  private final IdentityHashMap<Holding, Predicate<Stamp>> current = new IdentityHashMap<>();

  SalvagePlan(Keeper keeper, List<Holding> donors) {
    this.keeper = keeper;
    this.donors = List.copyOf(donors);
    var own = keeper.holding();
    // Only a manifest tells all operations up to the shared one.
    int shared =
        donors.stream()
            .filter(donor -> donor.flushed().isPresent())
            .mapToInt(this::lastShared)
            .max()
            .orElse(-1);
    var known = donors.stream().map(Holding::known).reduce(own.known(), VersionVector::with);
    all = own.flushed().isPresent() || shared < 0 ? known : with(known, historyAfter(shared));
    var logged = donors.stream().map(Holding::logged).reduce(own.logged(), VersionVector::with);
    var replayable = with(logged, keeper.history());
    var wanted = own.flushed().isPresent() && keeper.hasWholeWal() ? own.known() : all;

    if (own.flushed().isEmpty() || own.known().with(replayable).covers(wanted)) {
      current.put(own, inFiles(own));
    }
    for (var donor : donors) {
      int last = lastShared(donor);
      if (donor.flushed().isEmpty()) {
        if (last >= 0 && keeper.hasWholeWal()) {
          var lacking = with(donor.logged(), historyAfter(last));
          current.put(donor, stamp -> !lacking.has(stamp));
        }
      } else if (donor.known().size() > 0
          && donor.known().with(replayable).covers(wanted)
          && (own.flushed().isPresent() || last >= 0)) {
        current.put(donor, inFiles(donor));
      }
    }
    target = current.isEmpty() ? own.known().with(logged) : wanted;
    if (current.isEmpty()) {
      current.put(own, inFiles(own));
    }
  }

  private Predicate<Stamp> inFiles(Holding holding) {
    return stamp -> holding.flushed().map(files -> files.has(stamp)).orElse(keeper.hasWholeWal());
  }

  /** Returns the index of the last operation of the keeper's history that a donor has, or -1. */
  private int lastShared(Holding donor) {
    int index = keeper.history().size() - 1;
    while (index >= 0 && !donor.has(keeper.history().get(index))) {
      index--;
    }
    return index;
  }

  private List<Stamp> historyAfter(int index) {
    return keeper.history().subList(index + 1, keeper.history().size());
  }

  private static VersionVector with(VersionVector operations, List<Stamp> more) {
    return more.stream().reduce(operations, VersionVector::with, VersionVector::with);
  }

  /** Returns the operations that the rebuilt replica has. */
  VersionVector target() {
    return target;
  }

  boolean isCurrent(Holding holding) {
    return current.containsKey(holding);
  }

  /** Returns true if a write is known not to be in a replica's files. */
  boolean lacks(Holding holding, Stamp stamp) {
    return holding
        .flushed()
        .map(files -> all.has(stamp) && !files.has(stamp))
        .orElseGet(() -> holding.logged().has(stamp));
  }

  /** Returns true if an operation must be replayed besides the keeper's unflushed ones. */
  boolean needs(Stamp stamp) {
    return target.has(stamp)
        && !keeper.holding().logged().has(stamp)
        && !current.values().stream().allMatch(files -> files.test(stamp));
  }

  /**
   * Returns the most writes that stay lost, or empty if that is unknown. A donor that was still in
   * sync after the keeper's last gap has had all that fell into the gaps.
   */
  OptionalLong lostRecords() {
    if (keeper.lostRecords().isEmpty()) {
      return OptionalLong.empty();
    }
    boolean isFilled =
        !keeper.endsInGap()
            && !keeper.history().isEmpty()
            && donors.stream().anyMatch(donor -> donor.has(keeper.history().getLast()))
            && target.covers(all)
            && target.clocks().values().stream().allMatch(ticks -> ticks.beyond().isEmpty());
    long found =
        keeper.holding().flushed().isPresent()
            ? target.size() - keeper.holding().known().size()
            : 0;
    return OptionalLong.of(isFilled ? 0 : Math.max(0, keeper.lostRecords().getAsLong() - found));
  }
}
