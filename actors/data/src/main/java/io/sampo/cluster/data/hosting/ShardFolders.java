package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;

/**
 * The folder layout of a node's shards: {@code collections/<folder>/<shard>}, where the folder is
 * the {@linkplain PortableFileNames#portable portable encoding} of the collection's name.
 */
public record ShardFolders(Path storage) {
  Path collections() {
    return storage.resolve("collections");
  }

  /** Returns the file that shows that this peer has stored a replica. */
  Path marker(ReplicaId id) {
    return storage.resolve("replicas").resolve(id.collection() + "-" + id.shard());
  }

  Path of(CollectionEntry entry) {
    return collections().resolve(PortableFileNames.portable(entry.name()));
  }

  Path of(CollectionEntry entry, ShardId shard) {
    return of(entry).resolve(shard.toString());
  }

  /** Returns the shard that a shard's folder belongs to. */
  static ShardId shardOf(Path folder) {
    return new ShardId(Integer.parseUnsignedInt(String.valueOf(folder.getFileName())));
  }
}
