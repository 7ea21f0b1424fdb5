package io.sampo.storage.qdrant;

import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import io.sampo.storage.snapshot.BadSnapshotException;

/**
 * One shard of a {@link QdrantCollection}. Valid until its {@link QdrantStorageReader} is closed.
 */
public final class QdrantShard {
  private final int id;
  private final SourceFolder folder;
  private final QdrantCollectionSchema schema;
  private final QdrantReaderDependencies context;

  QdrantShard(
      int id,
      SourceFolder folder,
      QdrantCollectionSchema schema,
      QdrantReaderDependencies context) {
    this.id = id;
    this.folder = folder;
    this.schema = schema;
    this.context = context;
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
    return UnreadableQdrantDataException.checked(
        () -> new QdrantShardPointReader(folder, schema, context));
  }
}
