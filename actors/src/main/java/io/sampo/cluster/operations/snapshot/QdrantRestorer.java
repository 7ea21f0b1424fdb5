package io.sampo.cluster.operations.snapshot;

import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.operations.snapshot.SnapshotHeader.Content;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WriteOnceFiles;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.qdrant.QdrantCollection;
import io.sampo.storage.qdrant.QdrantData;
import io.sampo.storage.qdrant.QdrantJson;
import io.sampo.storage.qdrant.QdrantShard;
import io.sampo.storage.qdrant.segment.VectorFormat;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a snapshot that Qdrant wrote, in the same two phases as {@link SnapshotRestorer}. The
 * first reads every point and changes nothing. The second reads the points again and upserts them,
 * so the replicas build their own indexes. Methods block.
 *
 * @param restoring held during the second phase
 */
record QdrantRestorer(
    SnapshotRestorer restorer, Lock restoring, SnapshotScope scope, RestoreOptions options) {
  private static final Logger LOG = LoggerFactory.getLogger(QdrantRestorer.class);

  /** Restores an archive, using {@code scratch} for temporary files. */
  void restore(Path archive, Path scratch, Reservation memory) {
    try (var in = Sha256.hashing(WriteOnceFiles.read(archive))) {
      SnapshotRestorer.compareChecksum(in, options.checksum());
    } catch (IOException e) {
      throw StorageException.of(archive, e);
    }
    var json = ServiceLoader.load(QdrantJson.class).findFirst().orElseThrow();
    try (var data = QdrantData.open(archive, scratch, json, memory)) {
      var header = header(data, json);
      SnapshotHeaderValidator.check(header);
      for (var plan : plans(header)) {
        for (var group : groups(plan, data)) {
          group.validate();
        }
      }
      restoring.lock();
      try {
        for (var plan : plans(header)) {
          write(plan, data);
        }
        restorer.restoreAliases(header.aliases());
      } finally {
        restoring.unlock();
      }
    } catch (BadSnapshotException e) {
      throw SnapshotRestorer.broken(e);
    }
  }

  private List<RestorePlan> plans(SnapshotHeader header) throws BadSnapshotException {
    return RestorePlan.check(scope, header, restorer.catalog().state(), options.overwrites());
  }

  /** Describes the data as a Sampo snapshot would, so that the same rules apply to both. */
  private SnapshotHeader header(QdrantData data, QdrantJson json) {
    var contents = data.collections().stream().map(each -> content(each, json));
    if (data.kind() == QdrantData.Kind.SHARD && scope instanceof SnapshotScope.OfShard target) {
      contents = contents.map(content -> asShardOf(target, content));
    }
    var kind =
        switch (data.kind()) {
          case SHARD -> SnapshotHeader.Kind.SHARD;
          case COLLECTION -> SnapshotHeader.Kind.COLLECTION;
          case NODE -> SnapshotHeader.Kind.NODE;
        };
    return new SnapshotHeader(SnapshotHeader.FORMAT, kind, contents.toList(), data.aliases());
  }

  private Content content(QdrantCollection collection, QdrantJson json) {
    var indexes = new LinkedHashMap<String, FieldSchema>();
    collection.indexes().forEach((field, schema) -> indexes.put(field, json.index(schema)));
    return new Content(
        collection.name().isEmpty() ? scope.named().orElse("") : collection.name(),
        json.config(collection.config()),
        indexes,
        collection.shardKeys().entrySet().stream()
            .map(key -> new ShardKeyEntry(key.getKey(), key.getValue()))
            .toList(),
        collection.shards().size() + collection.missingShards().size(),
        collection.shards().stream().map(QdrantShard::id).toList(),
        false);
  }

  /**
   * Describes a shard snapshot as a shard of the target collection. Only the vector configurations
   * must match, because a shard snapshot records neither its shard id nor its collection.
   */
  private Content asShardOf(SnapshotScope.OfShard target, Content shard) {
    var entry = SnapshotCatalogLookup.entry(restorer.catalog().state(), target.collection());
    if (!VectorFormat.of(entry.config().params())
        .equals(VectorFormat.of(shard.config().params()))) {
      throw RestorePlan.incompatible("its vectors differ");
    }
    return new Content(
        entry.name(),
        entry.config(),
        shard.indexes(),
        entry.keys(),
        entry.shards().size(),
        List.of(target.shard().value()),
        false);
  }

  /** Groups the shards to restore by shard key. Without keys, they are all one group. */
  private static List<QdrantShardGroup> groups(RestorePlan plan, QdrantData data) {
    var content = plan.content();
    var shards = data.collections().get(plan.place()).shards();
    var byId = new HashMap<Integer, QdrantShard>();
    for (int i = 0; i < shards.size(); i++) {
      byId.put(content.shards().get(i), shards.get(i));
    }
    byId.keySet().retainAll(Set.copyOf(plan.shards()));
    Stream<List<Integer>> rings =
        content.keys().isEmpty()
            ? Stream.of(IntStream.range(0, content.shardCount()).boxed().toList())
            : content.keys().stream().map(ShardKeyEntry::shards);
    return rings
        .filter(ids -> ids.stream().anyMatch(byId::containsKey))
        .map(ids -> new QdrantShardGroup(ids, byId))
        .toList();
  }

  private void write(RestorePlan plan, QdrantData data) throws BadSnapshotException {
    var target = restorer.prepare(plan, options);
    long points = 0;
    for (var group : groups(plan, data)) {
      points += group.write(target, plan.content(), restorer.restoration());
    }
    LOG.info("Restored {} points of Qdrant into collection {}", points, plan.collection());
    var missing = data.collections().get(plan.place()).missingShards();
    if (!missing.isEmpty()) {
      LOG.warn(
          "The snapshot has no in-sync replica of shards {} of collection {}; restore the snapshots"
              + " of Qdrant's other peers too",
          missing,
          plan.collection());
    }
  }
}
