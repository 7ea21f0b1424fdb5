package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.model.Origin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the dates of definitions, so that none is later than the first write that needs its new
 * shard keys or vectors. An archiver that is paused, cut off or taking over learns of a definition
 * only after such writes, and a restore to a moment in between would lose them. Not thread-safe.
 */
final class DefinitionDates {
  private static final long NEVER = Long.MAX_VALUE;

  /** The keyed shards that already had operations when the writer started, and so are not new. */
  private final Set<Integer> usedShards;

  /** By keyed shard, the time of the first write to it. */
  private final Map<Integer, Long> writes = new HashMap<>();

  /**
   * The catalog index of the writer's first cursor. Vector versions up to it are already archived.
   */
  private final long startIndex;

  /** By vector version, the time of the first operation that was accepted under it. */
  private final NavigableMap<Long, Long> firstUses = new TreeMap<>();

  /**
   * The times of one definition's changes of vectors, as the operations show them.
   *
   * @param created the time from which its vectors were in use, or {@link #NEVER}
   * @param dropped the time of its last deletion of a vector, or 0
   */
  private record Times(long created, long dropped) {}

  DefinitionDates(FeedCursor start) {
    startIndex = start.index();
    usedShards =
        start.positions().entrySet().stream()
            .filter(position -> position.getKey().key() != null && position.getValue().size() > 0)
            .map(position -> position.getKey().shard().value())
            .collect(Collectors.toSet());
  }

  /** Records the times of operations. Repeating it has no effect. */
  void note(List<Chunk.Section> sections) {
    for (var section : sections) {
      int shard = section.log().shard().value();
      for (var operation : section.operations()) {
        long millis = operation.time().toEpochMilli();
        if (operation.vectorVersion() > 0) {
          firstUses.merge(operation.vectorVersion(), millis, Math::min);
        }
        if (section.log().key() != null
            && millis < writes.getOrDefault(shard, NEVER)
            && isWrite(operation)) {
          writes.put(shard, millis);
        }
      }
    }
  }

  /**
   * Returns true for a client's write of points, here or on a standby's source. Copies do not
   * count, because a tenant's move fills a shard key before the definition has it.
   */
  private static boolean isWrite(FeedOperation operation) {
    return (operation.origin() == Origin.CLIENT || operation.origin() == Origin.CLUSTER)
        && !UpdatedPointIdExtractor.of(operation.update()).isEmpty();
  }

  /** Forgets the operations up to a time, once the dates of all earlier definitions are final. */
  void forget(long millis) {
    writes.values().removeIf(first -> first <= millis);
    firstUses.values().removeIf(first -> first <= millis);
  }

  /**
   * Returns the definitions with corrected dates. Returns empty if one combines the addition of a
   * vector or shard key with a later deletion of a vector. No date suits it then: an early one
   * would drop the deleted vector too soon, and a late one would lose the first writes to the
   * addition.
   *
   * @param before the definition before them, or {@code null} if this writer does not know it
   * @param learned the definitions, dated by when this peer learned of them
   * @param completeMillis the last complete moment, at which none of them was committed yet
   */
  Optional<List<Chunk.Definition>> date(
      @Nullable Content before, List<Chunk.Definition> learned, long completeMillis) {
    var dated = new ArrayList<Chunk.Definition>();
    long earliest = completeMillis + 1;
    var last = before;
    for (var version : learned) {
      var content = version.content();
      var times = findTimes(last, version);
      long needed = Math.max(earliest, Math.min(times.created(), firstWrite(last, content)));
      if (needed < Math.min(version.sinceMillis(), times.dropped())) {
        return Optional.empty();
      }
      dated.add(new Chunk.Definition(Math.min(version.sinceMillis(), needed), content));
      earliest = Math.max(earliest, times.dropped());
      last = content;
    }
    return Optional.of(dated);
  }

  private long firstWrite(@Nullable Content before, Content after) {
    var old =
        before == null
            ? usedShards
            : before.keys().stream().map(ShardKeyEntry::firstShard).collect(Collectors.toSet());
    return after.keys().stream()
        .filter(key -> key.shards().stream().noneMatch(old::contains))
        .flatMap(key -> key.shards().stream())
        .mapToLong(shard -> writes.getOrDefault(shard, NEVER))
        .min()
        .orElse(NEVER);
  }

  private Times findTimes(@Nullable Content before, Chunk.Definition learned) {
    var versions = learned.content().config().versions();
    long known = before == null ? startIndex : before.config().versions().version();
    if (versions.version() > known) {
      long dropped = Math.min(learned.sinceMillis(), firstUseAfter(versions.lastDrop() - 1));
      return new Times(firstUseAfter(known), versions.lastDrop() > known ? dropped : 0);
    }
    return new Times(NEVER, 0);
  }

  private long firstUseAfter(long version) {
    return firstUses.tailMap(version, false).values().stream().reduce(NEVER, Math::min);
  }
}
