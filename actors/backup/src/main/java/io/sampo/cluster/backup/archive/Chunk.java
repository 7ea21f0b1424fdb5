package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.storage.model.UpdateOperation;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a chunk.
 *
 * @param cursor the encoded cursor of the feed after the chunk's operations
 * @param definitions the versions of the collection's definition that are new since the previous
 *     chunk, or have a new date
 */
record Chunk(String cursor, List<Definition> definitions, List<Section> sections) {
  /** A collection's settings, payload indexes, shard keys and shards from a time on. */
  record Definition(long sinceMillis, Content content) {}

  /** Operations of one shard. */
  record Section(ShardLog log, List<FeedOperation> operations) {}

  Stream<FeedOperation> operations() {
    return sections.stream().flatMap(section -> section.operations().stream());
  }

  Stream<VectorDrops.Drop> vectorDrops() {
    return sections.stream()
        .mapMulti((section, drops) -> {
          for (var one : section.operations()) {
            if (one.update() instanceof UpdateOperation.DeleteVectorName(var name)) {
              drops.accept(new VectorDrops.Drop(section.log(), name, one.stamp(), one.time()));
            }
          }
        });
  }

  ChunkName name(
      long number, long term, long completeMillis, int checksum, @Nullable Integer parent) {
    long oldest =
        LongStream.concat(
                operations().mapToLong(one -> one.time().toEpochMilli()),
                definitions.stream().mapToLong(Definition::sinceMillis))
            .min()
            .orElse(completeMillis);
    var parts =
        (sections.isEmpty() ? "" : ChunkName.OPERATIONS)
            + (definitions.isEmpty() ? "" : ChunkName.DEFINITIONS)
            + (vectorDrops().findAny().isEmpty() ? "" : ChunkName.VECTOR_DROPS);
    return new ChunkName(
        number, term, completeMillis, Math.max(0, oldest), parts, checksum, parent);
  }
}
