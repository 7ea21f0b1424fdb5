package io.sampo.cluster.backup.archive;

import java.util.Comparator;

/** The file of a chunk in the store. */
record StoredChunk(ChunkName name, String path, long sizeBytes) {
  static final Comparator<StoredChunk> BY_WRITER =
      Comparator.comparing(StoredChunk::name, ChunkName.BY_WRITER);
}
