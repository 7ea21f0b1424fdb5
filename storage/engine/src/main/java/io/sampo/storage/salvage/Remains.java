package io.sampo.storage.salvage;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.operation.SchemaOperations;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is left of a shard in its files, as one {@link Remnant} per id. It needs no index file, and
 * changes no file. Not thread-safe; methods block.
 *
 * <p>The record of a deletion names its row. If it is lost, any row of the segment may be the
 * deleted one, so all are doubtful, unless later rows or tombstones of the same ids account for all
 * lost records. A lost payload update likewise puts the rows in doubt that it may have changed.
 */
public final class Remains implements AutoCloseable {
  private final Inventory inventory;
  private final ShardSchema schema;
  private final List<SegmentRemains> segments;

  private Remains(Disk disk, Path folder, ShardSchema schema) {
    this.schema = schema;
    inventory = Inventory.of(disk, folder, schema);
    segments =
        inventory.manifest().allSegments().stream()
            .map(entry -> new SegmentRemains(disk, folder, inventory, entry))
            .toList();
  }

  /** Opens a shard's folder, which need not exist, with its collection's present configuration. */
  public static Remains open(Disk disk, Path folder, CollectionConfig config) {
    var schema = new ShardSchema(VectorShape.of(config.params()), config.versions(), Map.of());
    var remains = new Remains(disk, folder, schema);
    try {
      remains.segments.forEach(SegmentRemains::load);
      if (remains.segments.stream().anyMatch(remains::mayLackDeletions)) {
        remains.rowsById().forEach(remains::deleteSuperseded);
      }
      return remains;
    } catch (RuntimeException e) {
      remains.close();
      throw e;
    }
  }

  /** Verifies a shard's manifest and all files but its indexes, and returns the first damage. */
  public static Optional<StorageFailure.Corrupt> findDamage(Disk disk, Path folder) {
    var path = folder.resolve(Manifest.NAME);
    try {
      for (var file :
          ManifestCodec.decode(path, disk.read(path)).verifiers(disk, folder).toList()) {
        path = file.path();
        if (!SegmentFiles.isDerived(String.valueOf(path.getFileName()))) {
          disk.open(path).close(); // an empty file has no block
          file.verifyAllUncached();
        }
      }
      return Optional.empty();
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return Optional.of(
          e.failure() instanceof StorageFailure.Corrupt damage
              ? damage
              : new StorageFailure.Corrupt(path, 0, e.failure().describe()));
    }
  }

  /** Without a manifest, a segment may be one that a merge has replaced, or has not finished. */
  private boolean mayLackDeletions(SegmentRemains segment) {
    return segment.hasLostDeletions() || !inventory.isListed();
  }

  private Stream<List<SegmentRemains.Row>> rowsById() {
    var rows = segments.stream().map(segment -> segment.rows().iterator()).toList();
    return new IdMerge<>(rows, SegmentRemains.Row::id).stream();
  }

  private void deleteSuperseded(List<SegmentRemains.Row> rows) {
    for (var row : rows) {
      if (!row.isDeleted()
          && mayLackDeletions(row.segment())
          && rows.stream().anyMatch(other -> supersedes(other, row))) {
        row.segment().supersede(row);
      }
    }
  }

  private boolean supersedes(SegmentRemains.Row other, SegmentRemains.Row row) {
    if (other.segment() == row.segment() && other.operation() == row.operation()) {
      return other.number() > row.number();
    }
    boolean isDeletedCopy =
        !inventory.isListed()
            && other.isDeleted()
            && other.version() == row.version()
            && other.stamp().equals(row.stamp());
    return other.version() > row.version() || isDeletedCopy;
  }

  /** Returns the shard's manifest, unless it is lost. */
  public Optional<Manifest> manifest() {
    return inventory.isListed() ? Optional.of(inventory.manifest()) : Optional.empty();
  }

  /** Returns the highest version that a client has seen of any point in the files. */
  public long lastVersion() {
    return manifest()
        .map(Manifest::operation)
        .orElseGet(() ->
            segments.stream()
                .flatMap(SegmentRemains::rows)
                .mapToLong(SegmentRemains.Row::version)
                .max()
                .orElse(0));
  }

  public Holes holes() {
    var all = segments.stream().map(SegmentRemains::holes).toList();
    return new Holes(
        all.stream().mapToLong(Holes::rows).sum(),
        all.stream().mapToLong(Holes::changes).sum(),
        inventory.isListed() && all.stream().allMatch(Holes::isCounted));
  }

  /** Reads the points and tombstones in the order of their ids, without deleted vector names. */
  public Stream<Remnant> remnants() {
    long version = inventory.manifest().schema().versions().version();
    Predicate<String> isGone =
        name -> !schema.vectors().containsKey(name) || schema.versions().createdAt(name) > version;
    return rowsById()
        .flatMap(rows -> rows.stream().filter(row -> !row.isDeleted()).findFirst().stream())
        .flatMap(row -> row.segment().read(row).stream())
        .map(found -> new Remnant(found.kind(), SchemaOperations.without(found.point(), isGone)));
  }

  @Override
  public void close() {
    segments.forEach(SegmentRemains::close);
  }
}
