package io.sampo.storage.qdrant;

import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.function.Supplier;

/**
 * One shard of a {@link QdrantCollection}. Valid until its {@link QdrantStorageReader} is closed.
 */
public final class QdrantShard {
  private final int id;
  private final Supplier<QdrantShardPointReader> opener;

  QdrantShard(int id, Supplier<QdrantShardPointReader> opener) {
    this.id = id;
    this.opener = opener;
  }

  /** Returns the shard id. It is 0 for a shard snapshot, whose files do not record the id. */
  public int id() {
    return id;
  }

  /**
   * Opens the shard's points for reading. Blocks while it reads the WAL and sorts the point ids,
   * which takes 64 bytes of temporary disk space per id.
   */
  public QdrantShardPointReader open() throws BadSnapshotException {
    return UnreadableQdrantDataException.checked(opener);
  }
}
