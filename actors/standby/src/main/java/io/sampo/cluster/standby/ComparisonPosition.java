package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.standby.remote.SourceCodec;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a comparison continues. Shard keys are visited in the order of their local shard ids, so
 * one that is created meanwhile comes last.
 *
 * @param shard the key's first shard, or 0 with automatic sharding
 */
record ComparisonPosition(int shard, @Nullable ShardKey key, @Nullable PointId after) {
  /**
   * Parses the position in a checkpoint. If its shard key is done or deleted, the result is the
   * start of the next key, and empty if there is none.
   */
  static Optional<ComparisonPosition> parse(String text, CollectionEntry entry) {
    var parts = text.split("/", -1);
    int shard = text.equals(Checkpoint.FIRST_PAGE) ? 0 : Integer.parseInt(parts[0]);
    var after = parts.length > 1 ? SourceCodec.parseId(parts[1]) : null;
    if (!entry.isKeyed()) {
      return shard == 0 ? Optional.of(new ComparisonPosition(0, null, after)) : Optional.empty();
    }
    return entry.keys().stream()
        .filter(key -> key.firstShard() >= shard)
        .findFirst()
        .map(key ->
            new ComparisonPosition(
                key.firstShard(), key.key(), key.firstShard() == shard ? after : null));
  }

  /**
   * Returns the text of the position after the point {@code last}, or after this whole shard key if
   * that is {@code null}. Returns {@code null} at the end of the collection.
   */
  @Nullable String next(@Nullable PointId last, CollectionEntry entry) {
    var text = last == null ? Integer.toString(shard + 1) : shard + "/" + last;
    return parse(text, entry).isPresent() ? text : null;
  }
}
