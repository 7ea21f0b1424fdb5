package io.sampo.cluster.control.membership;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.model.ShardId;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A replica whose files are on a peer's disk.
 *
 * @param folder the name of its collection's folder
 * @param collection the collection's id; null if an old release has left the folder without one
 * @param incarnation the shard incarnation in which the files were created
 * @param layout null unless the peer has forked, so that the files may show changes that the
 *     cluster has never made
 */
public record StoredReplica(
    String folder,
    @Nullable UUID collection,
    int shard,
    long incarnation,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Layout layout) {

  /** The versions of the changes of metadata that rewrite a shard's points. */
  public record Layout(long incarnation, long resharding, long ring, long vectors) {
    static Layout of(CollectionEntry entry, ShardId shard) {
      return new Layout(
          entry.epochsOf(shard).incarnation(),
          entry.lastResharding(),
          entry.ring(),
          entry.config().versions().version());
    }
  }

  public StoredReplica(String folder, @Nullable UUID collection, int shard, long incarnation) {
    this(folder, collection, shard, incarnation, null);
  }

  /**
   * Returns this replica with the layout that a catalog gives its shard, if it has the collection.
   */
  public StoredReplica withLayoutIn(CatalogState catalog) {
    return Optional.ofNullable(collection)
        .flatMap(catalog::collection)
        .map(entry -> Layout.of(entry, new ShardId(shard)))
        .map(known -> new StoredReplica(folder, collection, shard, incarnation, known))
        .orElse(this);
  }
}
