package io.sampo.cluster.data.feed;

import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardKey;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A reader's place in the feed: the operations of a collection that it has. It is valid on every
 * peer.
 *
 * @param index the catalog index that the cursor is up to date with. At that index, every log with
 *     unread operations had a position.
 * @param keys the shard keys that the reader follows, or {@code null} for the whole collection
 * @param positions by log, the operations that the reader has
 * @param migration the operations that the reader has, and that a running resharding has yet to
 *     move
 * @param vectorVersion the collection's vector version at {@code index}
 */
public record FeedCursor(
    UUID collection,
    long index,
    @Nullable Set<ShardKey> keys,
    SortedMap<ShardLog, VersionVector> positions,
    MigrationCheck migration,
    long vectorVersion) {
  private static final byte FORMAT = 2;

  public FeedCursor {
    keys = keys == null ? null : Collections.unmodifiableSet(new LinkedHashSet<>(keys));
    positions = Collections.unmodifiableSortedMap(new TreeMap<>(positions));
  }

  public FeedCursor with(Map<ShardLog, VersionVector> advanced) {
    var changed = new TreeMap<>(positions);
    changed.putAll(advanced);
    return new FeedCursor(collection, index, keys, changed, migration, vectorVersion);
  }

  FeedCursor with(MigrationCheck advanced) {
    return new FeedCursor(collection, index, keys, positions, advanced, vectorVersion);
  }

  VersionVector known(ShardLog log) {
    return positions.getOrDefault(log, VersionVector.NONE);
  }

  /**
   * Returns true if this cursor has all operations of another. A log that only the other has counts
   * as finished, unless this cursor's catalog index is older.
   */
  public boolean covers(FeedCursor other) {
    return other.positions.entrySet().stream()
        .allMatch(position ->
            (index >= other.index && !positions.containsKey(position.getKey()))
                || known(position.getKey()).covers(position.getValue()));
  }

  /** Returns the cursor as URL-safe text. */
  public String encode() {
    return CursorCodec.encode(FORMAT, out -> CursorCodec.write(this, out));
  }

  /** Parses the result of {@link #encode}, or throws a {@link RejectedException}. */
  public static FeedCursor decode(String text) {
    return CursorCodec.decode(FORMAT, text, CursorCodec::readCursor);
  }
}
