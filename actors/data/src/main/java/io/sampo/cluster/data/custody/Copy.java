package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A folder with one shard's files. Its name is the shard's number, and its parent has the files
 * that describe the collection.
 *
 * @param record null if it is damaged, or the markers of an earlier release are ambiguous
 */
record Copy(Path folder, Place place, @Nullable CopyRecord record) {

  /** The folders of a volume that hold copies. */
  enum Place {
    COLLECTIONS,
    RESHARDED,
    REPLACED,
    SALVAGED,
    ORPHANS,
    FORMER,
    DELETED;

    Path in(ShardFolders folders) {
      return folders.storage().resolve(name().toLowerCase(Locale.ROOT));
    }
  }

  Path parent() {
    return folder.resolveSibling("");
  }

  /** Returns its record, for a caller whose rule has seen one. */
  CopyRecord known() {
    return Objects.requireNonNull(record);
  }

  boolean isOf(ReplicaId id) {
    return record != null && record.id().equals(id);
  }

  /** Returns true if it is a copy of a shard's present content, which may lack writes. */
  boolean isCurrentIn(CollectionEntry entry, ShardId shard, PeerId self) {
    return isOf(entry.replica(shard))
        && known().isCurrentIn(entry, self)
        && (place == Place.COLLECTIONS || known().since() >= entry.epochsOf(shard).incarnation());
  }
}
