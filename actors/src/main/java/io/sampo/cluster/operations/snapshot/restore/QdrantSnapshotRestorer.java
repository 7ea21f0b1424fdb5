package io.sampo.cluster.operations.snapshot.restore;

import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.operations.snapshot.api.RestoreOptions;
import io.sampo.cluster.operations.snapshot.api.ShardCollectionOrNodeRef;
import io.sampo.cluster.operations.snapshot.archive.SnapshotCollectionResolver;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeader;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeader.Content;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeaderValidator;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.qdrant.QdrantCollection;
import io.sampo.storage.qdrant.QdrantJson;
import io.sampo.storage.qdrant.QdrantShard;
import io.sampo.storage.qdrant.QdrantStorageReader;
import io.sampo.storage.qdrant.segment.VectorStorageFormat;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a snapshot created by Qdrant, in two phases like {@link SnapshotRestorer}. The first
 * phase validates every point without changing anything. The second phase upserts the points, and
 * the replicas build their own indexes. Methods block.
 *
 * @param restoring the lock that serializes restores; held during the second phase
 */
public record QdrantSnapshotRestorer(
    SnapshotRestorer restorer,
    RestoreLock restoring,
    ShardCollectionOrNodeRef scope,
    RestoreOptions options) {
  private static final Logger LOG = LoggerFactory.getLogger(QdrantSnapshotRestorer.class);

  /** Restores an archive, using {@code scratch} for temporary files. */
  public void restore(Path archive, Path scratch, Reservation memory) {
    try (var in = Sha256.hashing(ImmutableFileOperations.read(archive))) {
      SnapshotRestorer.compareChecksum(in, options.checksum());
    } catch (IOException e) {
      throw StorageException.of(archive, e);
    }
    var json = ServiceLoader.load(QdrantJson.class).findFirst().orElseThrow();
    try (var data = QdrantStorageReader.open(archive, scratch, json, memory)) {
      data.warnings().forEach(LOG::warn);
      var header = header(data, json);
      SnapshotHeaderValidator.check(header);
      for (var plan : plans(header)) {
        for (var group : groups(plan, data)) {
          group.validate();
        }
      }
      restoring.restore(
          () -> {
            for (var plan : plans(header)) {
              write(plan, data);
            }
            restorer.restoreAliases(header.aliases());
          });
    } catch (BadSnapshotException e) {
      throw SnapshotRestorer.broken(e);
    }
  }

  private List<RestorePlan> plans(SnapshotHeader header) throws BadSnapshotException {
    return RestorePlan.check(scope, header, restorer.catalog().state(), options.overwrites());
  }

  /**
   * Builds a Sampo snapshot header for Qdrant data, so that both snapshot formats go through the
   * same validation.
   */
  private SnapshotHeader header(QdrantStorageReader data, QdrantJson json) {
    var contents = data.collections().stream().map(each -> content(each, json));
    if (data.kind() == QdrantStorageReader.Kind.SHARD
        && scope instanceof ShardCollectionOrNodeRef.OfShard target) {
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
   * Builds the header entry for a Qdrant shard snapshot from the target collection. Such a snapshot
   * records neither its shard id nor its collection, so only the vector configurations have to
   * match.
   */
  private Content asShardOf(ShardCollectionOrNodeRef.OfShard target, Content shard) {
    var entry = SnapshotCollectionResolver.entry(restorer.catalog().state(), target.collection());
    if (!VectorStorageFormat.of(entry.config().params())
        .equals(VectorStorageFormat.of(shard.config().params()))) {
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
  private static List<QdrantShardKeyRestorer> groups(RestorePlan plan, QdrantStorageReader data) {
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
        .map(ids -> new QdrantShardKeyRestorer(ids, byId))
        .toList();
  }

  private void write(RestorePlan plan, QdrantStorageReader data) throws BadSnapshotException {
    var target = restorer.prepare(plan, options);
    long points = 0;
    for (var group : groups(plan, data)) {
      points +=
          group.write(target, plan.content(), restorer.restoration(), restorer.incarnations());
      SnapshotCollectionResolver.requireNotReshardedSince(
          target.entry(), restorer.catalog().state());
    }
    LOG.info(
        "Restored {} points from a Qdrant snapshot into collection {}", points, plan.collection());
  }
}
