package io.sampo.cluster.backup.archive;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.backup.archive.ArchiveCalls.StoredRange;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ranges in the stores of all peers, from which a request's source and moment select one.
 *
 * @param ranges includes the chains that cannot be restored yet
 * @param missing the peers that have not responded
 */
record ArchiveIndex(List<StoredRange> ranges, List<PeerId> missing) {
  /** The most names or ranges that an error lists. */
  private static final int MAX_LISTED = 10;

  private static final String PARTED = "gap: this cluster has another history from here on";

  /**
   * Orders the ranges that contain the same moment; the first one restores it. {@link Timeline}
   * gives the reason.
   */
  private static final Comparator<StoredRange> PRECEDENCE =
      Comparator.comparing(StoredRange::misdated).thenComparingLong(StoredRange::era);

  ArchiveIndex {
    ranges =
        ranges.stream()
            .sorted(
                Comparator.comparing(StoredRange::name)
                    .thenComparingLong(StoredRange::era)
                    .thenComparingLong(StoredRange::fromMillis))
            .toList();
  }

  /**
   * Returns the index with the ranges of other owners cut off where this cluster began its first
   * chain under its present owner. Their earlier moments are history that both clusters share, and
   * their later ones belong to a copy.
   *
   * @param owners returns this cluster's owner of a collection's archive, if it has one
   */
  ArchiveIndex withoutCopies(Function<UUID, Optional<UUID>> owners) {
    var ownSince = new HashMap<UUID, Long>();
    var copies = new ArrayList<StoredRange>();
    var kept = new ArrayList<StoredRange>();
    for (var range : ranges) {
      var owner = owners.apply(range.collection()).filter(_ -> range.owner() != null).orElse(null);
      if (owner != null && owner.equals(range.owner())) {
        ownSince.merge(range.collection(), range.startedMillis(), Math::min);
      }
      (owner == null || owner.equals(range.owner()) ? kept : copies).add(range);
    }
    for (var copy : copies) {
      long last = ownSince.getOrDefault(copy.collection(), Long.MAX_VALUE) - 1;
      boolean hasEnded = copy.endReason() != null && copy.toMillis() <= last;
      kept.add(hasEnded ? copy : copy.until(Math.min(copy.toMillis(), last), PARTED, false));
    }
    return new ArchiveIndex(kept, missing);
  }

  private static boolean isRestorable(StoredRange range) {
    return range.fromMillis() <= range.toMillis();
  }

  List<ArchivesApi.Archive> archives(Predicate<UUID> isActive) {
    var byCollection =
        ranges.stream()
            .collect(
                Collectors.groupingBy(
                    StoredRange::collection, LinkedHashMap::new, Collectors.toList()));
    return byCollection.values().stream()
        .map(own ->
            new ArchivesApi.Archive(
                own.getLast().collection(),
                own.getLast().name(),
                isActive.test(own.getLast().collection()),
                own.getLast().retainSec(),
                own.stream()
                    .filter(ArchiveIndex::isRestorable)
                    .map(one ->
                        new ArchivesApi.Range(
                            Instant.ofEpochMilli(one.fromMillis()),
                            Instant.ofEpochMilli(one.toMillis()),
                            one.endReason()))
                    .toList()))
        .toList();
  }

  /**
   * Returns the name to restore if a request gives none: that of the only archive which began
   * before the moment, or else of the only archive. Throws if there is none, or several.
   */
  String soleName(long millis) {
    var older = names(range -> range.fromMillis() <= millis);
    var names = older.isEmpty() ? names(_ -> true) : older;
    if (names.isEmpty()) {
      throw notFound("There is no archive");
    }
    if (names.size() > 1) {
      throw RejectedException.badInput(
          "Name the collection to restore. Archived are: " + list(names));
    }
    return names.getFirst();
  }

  private List<String> names(Predicate<StoredRange> among) {
    return ranges.stream().filter(among).map(StoredRange::name).distinct().toList();
  }

  /**
   * Returns the ranges that match a collection's name, a collection's id or an owner's id. Throws
   * if there are none.
   */
  ArchiveIndex only(String source) {
    var own =
        ranges.stream()
            .filter(range ->
                source.equals(range.name())
                    || source.equals(range.collection().toString())
                    || (range.owner() != null && source.equals(range.owner().toString())))
            .toList();
    if (own.isEmpty()) {
      throw notFound("Collection `" + source + "` has no archive");
    }
    return new ArchiveIndex(own, missing);
  }

  private RejectedException notFound(String what) {
    var hint =
        ranges.isEmpty()
            ? "Only collections with sampo_changes are archived, unless its `archive` is false"
            : "Archived are: " + list(names(_ -> true));
    return RejectedException.notFound(what + ". " + hint + describeMissingPeers());
  }

  boolean covers(String name, long millis) {
    return ranges.stream().anyMatch(range -> range.name().equals(name) && covers(range, millis));
  }

  private static boolean covers(StoredRange range, long millis) {
    return range.fromMillis() <= millis && millis <= range.toMillis();
  }

  /** Returns the index with only the latest era of each collection. */
  ArchiveIndex lastEras() {
    var last =
        ranges.stream()
            .filter(range -> isRestorable(range) || range.endReason() == null)
            .collect(Collectors.toMap(StoredRange::collection, StoredRange::era, Math::max));
    return new ArchiveIndex(
        ranges.stream()
            .filter(range -> range.era() >= last.getOrDefault(range.collection(), 0L))
            .toList(),
        missing);
  }

  /**
   * Returns the newest restorable moment. Throws if damage has made later ones unrestorable,
   * because a user who asks for the latest moment would get an older one without noticing.
   */
  long latest() {
    var newest =
        ranges.stream()
            .filter(ArchiveIndex::isRestorable)
            .max(Comparator.comparingLong(StoredRange::toMillis))
            .orElseThrow(() -> notRestorable("its latest moment"));
    if (ranges.stream()
        .anyMatch(range -> range.damaged() && (range.equals(newest) || follows(range, newest)))) {
      throw notRestorable("its latest moment");
    }
    return newest.toMillis();
  }

  private static boolean follows(StoredRange range, StoredRange other) {
    return range.startedMillis() >= other.startedMillis() && range.fromMillis() > other.toMillis();
  }

  Set<UUID> collections() {
    return ranges.stream().map(StoredRange::collection).collect(Collectors.toSet());
  }

  /** Returns the collections that have a range which ends at damage. */
  List<UUID> damaged() {
    return ranges.stream()
        .filter(StoredRange::damaged)
        .map(StoredRange::collection)
        .distinct()
        .toList();
  }

  /** Returns a range with that moment, or throws an error that lists the ranges. */
  StoredRange at(long millis) {
    var found = ranges.stream().filter(range -> covers(range, millis)).toList();
    if (found.isEmpty()) {
      throw notRestorable(Instant.ofEpochMilli(millis).toString());
    }
    new ArchiveIndex(found, missing).requireOneCollection();
    var range = Collections.min(found.reversed(), PRECEDENCE);
    requireOneOwner(range, millis);
    return range;
  }

  /**
   * Throws if the found range overlaps with one of another owner. A third cluster cannot tell the
   * original from its copy, so the user must choose, even if only one of them has the moment.
   */
  private void requireOneOwner(StoredRange found, long millis) {
    var newestByOwner = new TreeMap<String, Long>();
    ranges.stream()
        .filter(range -> range.owner() != null && range.collection().equals(found.collection()))
        .filter(range -> range.fromMillis() <= millis && range.toMillis() >= found.fromMillis())
        .forEach(range ->
            newestByOwner.merge(String.valueOf(range.owner()), range.toMillis(), Math::max));
    if (newestByOwner.size() > 1) {
      var choices =
          newestByOwner.entrySet().stream()
              .map(owner ->
                  owner.getKey() + " (up to " + Instant.ofEpochMilli(owner.getValue()) + ")")
              .toList();
      throw RejectedException.badInput(
          "A cluster and its copy have both archived `%s`. Pass one of these ids instead, and check the result: %s"
              .formatted(found.name(), list(choices)));
    }
  }

  /**
   * Throws if the ranges and this cluster have more than one owner among them, because deleting
   * them could take what another cluster needs.
   *
   * @param source the name or id in the request. An owner's id is explicit, and so is accepted.
   * @param own this cluster's owner of the archive, if it has one
   */
  void requireOwn(String source, Optional<UUID> own) {
    var owners =
        ranges.stream().flatMap(range -> Stream.ofNullable(range.owner())).distinct().toList();
    if (Stream.concat(owners.stream(), own.stream()).distinct().count() > 1
        && owners.stream().noneMatch(owner -> source.equals(owner.toString()))) {
      var choices =
          owners.stream()
              .map(owner -> owner + (own.equals(Optional.of(owner)) ? " (this cluster's)" : ""))
              .toList();
      throw RejectedException.badInput(
          "A cluster and its copy have both archived `%s`, and the other may need its ranges. To delete those of one, pass its id instead: %s"
              .formatted(ranges.getFirst().name(), list(choices)));
    }
  }

  /**
   * Throws if the ranges belong to several collections. That happens if a name was reused, or is in
   * use in two clusters that share a store.
   */
  void requireOneCollection() {
    var ids = ranges.stream().map(range -> range.collection().toString()).distinct().toList();
    if (ids.size() > 1) {
      throw RejectedException.badInput(
          "Several archives have the name `%s`. Pass one of their ids instead: %s"
              .formatted(ranges.getFirst().name(), list(ids)));
    }
  }

  private RejectedException notRestorable(String moment) {
    var damage = ranges.reversed().stream().filter(StoredRange::damaged).findFirst();
    var restorable =
        ranges.reversed().stream()
            .filter(ArchiveIndex::isRestorable)
            .map(range ->
                Instant.ofEpochMilli(range.fromMillis())
                    + " to "
                    + Instant.ofEpochMilli(range.toMillis()))
            .toList();
    return RejectedException.badInput(
        "Collection `%s` cannot be restored to %s. %s%s%s"
            .formatted(
                ranges.getFirst().name(),
                moment,
                damage.map(range -> "A range ends because " + range.endReason() + ". ").orElse(""),
                restorable.isEmpty()
                    ? "Its archive has no base backup yet"
                    : "Restorable are: " + list(restorable),
                describeMissingPeers()));
  }

  private String describeMissingPeers() {
    return missing.isEmpty() ? "" : ". The peers " + missing + " do not respond, and may have more";
  }

  private static String list(List<String> all) {
    return ErrorTextTruncator.list(all, MAX_LISTED);
  }
}
