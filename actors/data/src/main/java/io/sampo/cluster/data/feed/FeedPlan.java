package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.RetiredShard;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The logs that a round has to read. A plan is a pure function of the reader's cursor and one
 * version of the catalog.
 *
 * @param cursor the reader's cursor at that version, with a position in each log that it has to
 *     read
 * @param ends for each of those logs whose shard was removed, all operations that it ever had
 * @param deletedKeys the shard keys that were deleted since the reader's cursor, and whose logs the
 *     plan's cursor lacks
 * @param gap why the reader cannot continue, or {@code null}
 */
record FeedPlan(
    CollectionEntry entry,
    FeedCursor cursor,
    Map<ShardLog, VersionVector> ends,
    List<ShardKey> deletedKeys,
    @Nullable Gap gap) {
  /**
   * Plans a round for a cursor. The plan adds the logs that have begun since the cursor's catalog
   * index, and drops those of removed shards that the reader has finished.
   */
  static FeedPlan of(FeedCursor cursor, CollectionEntry entry, long index) {
    var positions = new TreeMap<ShardLog, VersionVector>();
    var ends = new HashMap<ShardLog, VersionVector>();
    var unmatched = new TreeMap<>(cursor.positions());
    var gaps = new ArrayList<Gap>();
    if (RollbackRules.hasLostMetadata(cursor, entry, index)) {
      gaps.add(Gap.ofLostMetadata(cursor));
    }
    for (var log : current(entry, cursor.keys())) {
      var known = unmatched.remove(log);
      if (known == null && entry.epochsOf(log.shard()).replaced()) {
        gaps.add(replaced(log));
      }
      positions.put(log, Objects.requireNonNullElse(known, VersionVector.NONE));
    }
    for (var retired : retired(entry, cursor.keys()).entrySet()) {
      var log = retired.getKey();
      var shard = retired.getValue();
      var known = unmatched.remove(log);
      if (known == null && shard.index() <= cursor.index()) {
        continue;
      }
      var end = shard.versions() == null ? null : decodeVersions(shard.versions());
      var position = Objects.requireNonNullElse(known, VersionVector.NONE);
      if (end == null || (known == null && shard.replaced())) {
        gaps.add(removed(log));
      } else if (!position.covers(end)) {
        positions.put(log, position);
        ends.put(log, end);
      }
    }
    for (var first : firstLogs(entry, cursor.keys())) {
      var retired = entry.epochsOf(first.shard()).retired();
      if (retired.size() == RetiredShard.MAX_REMEMBERED
          && retired.getFirst().index() > cursor.index()) {
        gaps.add(new Gap(first, "more shards were removed than the catalog remembers"));
      }
      // Without sampo_changes, the catalog does not record the shards that a resharding removes. A
      // key that is new to the reader may then have had shards whose operations it would miss.
      if (first.key() != null
          && !cursor.positions().containsKey(first)
          && entry.ring() > cursor.index()
          && entry.config().settings().changeRetention().isEmpty()) {
        gaps.add(new Gap(first, "a new shard key may have been resharded"));
      }
    }
    var deleted = new LinkedHashSet<ShardKey>();
    for (var log : unmatched.keySet()) {
      var key = log.key();
      // The log's key was deleted if it is absent, or if its shards have higher ids than the log's:
      // a key that is created again gets new ids.
      if (key != null
          && entry.key(key).filter(now -> now.firstShard() <= log.shard().value()).isEmpty()) {
        deleted.add(key);
      } else {
        gaps.add(missing(entry, log));
      }
    }
    return new FeedPlan(
        entry,
        new FeedCursor(
            cursor.collection(),
            index,
            cursor.keys(),
            positions,
            cursor.migration(),
            entry.config().versions().version()),
        ends,
        List.copyOf(deleted),
        gaps.isEmpty() ? null : gaps.getFirst());
  }

  /** Returns the plan of a reader that has no operation of the current shards. */
  static FeedPlan start(CollectionEntry entry, long index, @Nullable Set<ShardKey> keys) {
    var positions = new TreeMap<ShardLog, VersionVector>();
    current(entry, keys).forEach(log -> positions.put(log, VersionVector.NONE));
    var cursor =
        new FeedCursor(
            entry.uuid(),
            index,
            keys,
            positions,
            MigrationCheck.after(entry.readRing()),
            entry.config().versions().version());
    return new FeedPlan(entry, cursor, Map.of(), List.of(), null);
  }

  private static Gap missing(CollectionEntry entry, ShardLog log) {
    return entry.hasShard(log.shard()) ? replaced(log) : removed(log);
  }

  private static Gap replaced(ShardLog log) {
    return new Gap(
        log,
        "the content of shard %s was replaced, by a restore or from a stale replica"
            .formatted(log.shard()));
  }

  private static Gap removed(ShardLog log) {
    return new Gap(log, "shard %s was removed with its operations".formatted(log.shard()));
  }

  static VersionVector decodeVersions(String text) {
    return text.isEmpty()
        ? VersionVector.NONE
        : VersionVectorCodec.read(Base64.getDecoder().decode(text));
  }

  static ShardLog logOf(CollectionEntry entry, ShardId shard) {
    return new ShardLog(
        shard, entry.epochsOf(shard).incarnation(), entry.keyOf(shard).orElse(null));
  }

  static List<ShardLog> current(CollectionEntry entry, @Nullable Set<ShardKey> keys) {
    var shards =
        keys == null
            ? entry.shardIds().stream()
            : keys.stream().flatMap(key -> ReshardingRules.shards(entry, key).stream());
    return shards.map(shard -> logOf(entry, shard)).toList();
  }

  /**
   * Returns the log of the first shard of each ring, in ascending order. The catalog keeps a ring's
   * removed and resharded shards under that shard.
   */
  static List<ShardLog> firstLogs(CollectionEntry entry, @Nullable Set<ShardKey> keys) {
    if (!entry.isKeyed()) {
      return keys == null ? List.of(logOf(entry, entry.shardIds().getFirst())) : List.of();
    }
    var selected =
        keys == null
            ? entry.keys().stream()
            : keys.stream().flatMap(key -> entry.key(key).stream());
    return selected.map(key -> logOf(entry, new ShardId(key.firstShard()))).sorted().toList();
  }

  static SortedMap<ShardLog, RetiredShard> retired(
      CollectionEntry entry, @Nullable Set<ShardKey> keys) {
    var retired = new TreeMap<ShardLog, RetiredShard>();
    for (var first : firstLogs(entry, keys)) {
      for (var shard : entry.epochsOf(first.shard()).retired()) {
        retired.put(
            new ShardLog(new ShardId(shard.shard()), shard.incarnation(), first.key()), shard);
      }
    }
    return retired;
  }

  /** Returns the shards that serve the reads of a shard key. */
  List<ShardId> readers(@Nullable ShardKey key) {
    return reshardingOf(key)
        .map(ReshardingHashRings::readers)
        .orElseGet(() -> ReshardingRules.shards(entry, key));
  }

  Optional<ReshardingHashRings> reshardingOf(@Nullable ShardKey key) {
    return ReshardingHashRings.of(entry).filter(rings -> Objects.equals(rings.change().key(), key));
  }

  /**
   * Returns the live logs, which need a source. That omits removed shards, and new ones that are
   * still being filled.
   */
  List<ShardLog> live() {
    return cursor.positions().keySet().stream().filter(this::isLive).toList();
  }

  private boolean isLive(ShardLog log) {
    return cursor.positions().containsKey(log)
        && !ends.containsKey(log)
        && (cursor.known(log).size() > 0 || !isBeingFilled(log.shard()));
  }

  /**
   * Returns true if a shard has no in-sync replica yet, but one that is receiving its first points.
   * A shard with only Dead replicas and listeners is not being filled: it is unavailable.
   */
  private boolean isBeingFilled(ShardId shard) {
    var states = entry.replicas(shard).values();
    return states.stream().noneMatch(ReplicaState::mayLeadWrites)
        && states.stream().anyMatch(state -> state != ReplicaState.DEAD && !state.holdsData());
  }

  /**
   * Returns the live log of the next ring's first shard, among the shards with at least this id.
   */
  Optional<ShardLog> nextRing(int shard) {
    return cursor.positions().tailMap(new ShardLog(new ShardId(shard), 0, null)).keySet().stream()
        .filter(log ->
            isLive(log) && ReshardingRules.shards(entry, log.key()).getFirst().equals(log.shard()))
        .findFirst();
  }

  /** Returns true if the other plan reads the same logs, with the same owners of points. */
  boolean matches(FeedPlan other) {
    return other.gap == null
        && cursor.positions().keySet().equals(other.cursor.positions().keySet())
        && ends.keySet().equals(other.ends.keySet())
        && live().equals(other.live())
        && entry.readRing() == other.entry.readRing();
  }
}
