package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.backup.snapshot.SnapshotHeaderValidator;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.storage.hash.Sha256;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.qdrant.QdrantCollection;
import io.sampo.storage.qdrant.QdrantJson;
import io.sampo.storage.qdrant.QdrantShard;
import io.sampo.storage.qdrant.QdrantStorageReader;
import io.sampo.storage.qdrant.segment.VectorStorageFormat;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open snapshot that Qdrant has created. Methods block. */
record QdrantSnapshot(QdrantStorageReader data, QdrantJson json, Reservation memory)
    implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(QdrantSnapshot.class);

  /** Opens an archive, with its temporary files in {@code folder}. */
  static QdrantSnapshot open(
      Path archive, @Nullable String checksum, Path folder, MemoryBudget budget)
      throws BadSnapshotException {
    try (var in = Sha256.hashing(ImmutableFileOperations.read(archive))) {
      StagedSnapshots.compareChecksum(in, checksum);
    } catch (IOException e) {
      throw StorageException.of(archive, e);
    }
    var json = ServiceLoader.load(QdrantJson.class).findFirst().orElseThrow();
    var scratch = folder.resolve("scratch");
    LocalDisk.INSTANCE.delete(scratch); // left by a crash
    var memory = budget.open(MemoryBudget.Use.REQUEST);
    try {
      var data = QdrantStorageReader.open(archive, List.of(), scratch, json, memory);
      data.warnings().forEach(LOG::warn);
      return new QdrantSnapshot(data, json, memory);
    } catch (BadSnapshotException | RuntimeException e) {
      memory.close();
      throw e;
    }
  }

  /** Decodes every point that is to be restored. */
  void validate(List<RestorePlan> plans) throws BadSnapshotException {
    for (var plan : plans) {
      for (var group : groups(plan)) {
        group.validate();
      }
    }
  }

  /**
   * Builds a Sampo snapshot header for Qdrant data, so that both snapshot formats go through the
   * same validation.
   */
  SnapshotHeader header(SnapshotScope scope, CatalogState state) throws BadSnapshotException {

    var contents = data.collections().stream().map(each -> content(each, scope));
    if (data.kind() == QdrantStorageReader.Kind.SHARD
        && scope instanceof SnapshotScope.OfShard target) {
      contents = contents.map(content -> asShardOf(state, target, content));
    }
    var kind =
        switch (data.kind()) {
          case SHARD -> SnapshotHeader.Kind.SHARD;
          case COLLECTION -> SnapshotHeader.Kind.COLLECTION;
          case NODE -> SnapshotHeader.Kind.NODE;
        };
    var header = new SnapshotHeader(SnapshotHeader.FORMAT, kind, contents.toList(), data.aliases());
    SnapshotHeaderValidator.check(header);
    return header;
  }

  private Content content(QdrantCollection collection, SnapshotScope scope) {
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
        false,
        List.of());
  }

  /**
   * Builds the header entry for a Qdrant shard snapshot from the target collection. Such a snapshot
   * records neither its shard id nor its collection, so only the vector configurations have to
   * match.
   */
  private static Content asShardOf(
      CatalogState state, SnapshotScope.OfShard target, Content shard) {
    var entry = state.require(target.collection());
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
        false,
        List.of());
  }

  /** Groups the shards to restore by shard key. Without keys, they are all one group. */
  private List<QdrantShardKeyRestorer> groups(RestorePlan plan) {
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

  @Override
  public void close() {
    try (memory) {
      data.close();
    }
  }

  /**
   * The snapshot as the source of a restore. Its points are always upserted, and the replicas build
   * their own indexes.
   */
  record Source(RestoreSource.Outline outline, QdrantSnapshot snapshot) implements RestoreSource {

    @Override
    public void write(RestorePlan plan, int shard, RestoreTarget target) {
      for (var group : snapshot.groups(plan)) {
        if (group.startsWith(shard)) {
          try {
            long points = group.write(target, plan.content());
            LOG.info(
                "Restored {} points from a Qdrant snapshot into collection {}",
                points,
                target.entry().name());
          } catch (BadSnapshotException e) {
            throw StagedSnapshots.broken(e);
          }
        }
      }
    }

    @Override
    public void close() {
      snapshot.close();
    }
  }
}
