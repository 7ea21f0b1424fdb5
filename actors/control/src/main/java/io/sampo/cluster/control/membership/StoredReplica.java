package io.sampo.cluster.control.membership;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.storage.model.PeerId;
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

  /**
   * The versions of the changes of metadata that rewrite a shard's points.
   *
   * @param ringSize as in {@link ShardContent}
   * @param refilled true while a transfer is replacing the replica's points
   */
  public record Layout(
      long incarnation, long resharding, long ring, long vectors, int ringSize, boolean refilled) {
    static Layout of(CollectionEntry entry, ShardId shard, boolean refilled) {
      return new Layout(
          entry.epochsOf(shard).incarnation(),
          entry.lastResharding(),
          entry.ring(),
          entry.config().versions().version(),
          ShardContent.of(entry, shard).ringSize(),
          refilled);
    }

    /** Returns true if the files may lack points of the shard, or have those of another one. */
    boolean hasOtherPoints(CollectionEntry entry, ShardId shard) {
      return refilled
          || !new ShardContent(incarnation, ringSize).equals(ShardContent.of(entry, shard));
    }
  }

  public StoredReplica(String folder, @Nullable UUID collection, int shard, long incarnation) {
    this(folder, collection, shard, incarnation, null);
  }

  /**
   * Returns this replica with the layout that a catalog gives its shard, if it has the collection.
   */
  public StoredReplica withLayoutIn(CatalogState catalog, PeerId peer) {
    var id = new ShardId(shard);
    return Optional.ofNullable(collection)
        .flatMap(catalog::collection)
        .map(entry -> Layout.of(entry, id, entry.isFilled(id, peer)))
        .map(known -> new StoredReplica(folder, collection, shard, incarnation, known))
        .orElse(this);
  }
}
