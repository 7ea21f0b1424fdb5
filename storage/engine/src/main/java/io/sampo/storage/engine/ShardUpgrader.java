package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ReadOnlyDisk;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.repair.SparseDamageFinder;
import io.sampo.storage.segment.repair.SparseDamageFinder.Finding;
import io.sampo.storage.segment.repair.SparseDamageFinder.Source;
import io.sampo.storage.segment.repair.SparseRewriter;
import io.sampo.storage.segment.write.WritableSegmentSet.Location;
import io.sampo.storage.shard.VectorRepair;
import io.sampo.storage.shard.VectorRepair.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks the segments of a shard that a release before 0.4.0 wrote, and repairs their sparse
 * vectors. It changes no existing file. Not thread-safe; methods block.
 */
final class ShardUpgrader implements AutoCloseable {
  private final Path folder;
  private final Manifest manifest;
  private final ReadOnlyDisk files = new ReadOnlyDisk();
  private final List<Source> sources = new ArrayList<>();
  private final Map<VectorField, Map<Location, Finding>> findings = new LinkedHashMap<>();

  private ShardUpgrader(Path folder, Manifest manifest) {
    this.folder = folder;
    this.manifest = manifest;
  }

  /**
   * Validates the shard and finds its damaged vectors.
   *
   * @throws io.sampo.storage.io.StorageException {@code Corrupt} for any other violation
   */
  static ShardUpgrader inspect(Path folder, Manifest manifest) {
    var upgrader = new ShardUpgrader(folder, manifest);
    try {
      upgrader.inspect();
    } catch (RuntimeException e) {
      upgrader.close();
      throw e;
    }
    return upgrader;
  }

  private void inspect() {
    for (var entry : manifest.allSegments()) {
      var validator = new SegmentValidator(files, folder, manifest, entry);
      if (!entry.isChecked()) {
        validator.verifyChecksumsExceptVectors();
        validator.validate();
      }
      if (entry.vectors().stream().anyMatch(ShardUpgrader::isSparse)) {
        sources.add(new Source(validator.open(), entry));
      }
    }
    // Deleted vectors too, because their files stay until a merge.
    sources.stream()
        .flatMap(source -> source.entry().vectors().stream())
        .filter(ShardUpgrader::isSparse)
        .distinct()
        .forEach(field ->
            findings.put(field, SparseDamageFinder.find(field, manifest.schema(), sources)));
  }

  private static boolean isSparse(VectorField field) {
    return field.shape() instanceof VectorShape.Sparse;
  }

  /** Returns true if there is nothing to repair or to report. */
  boolean isIntact() {
    return findings.values().stream().allMatch(Map::isEmpty)
        && sources.stream().allMatch(ShardUpgrader::isCountedRight);
  }

  private static boolean isCountedRight(Source source) {
    var stored = source.entry().counts();
    return stored.isEmpty() || stored.equals(source.segment().vectorCounts());
  }

  /** Writes repaired copies of the damaged segments, and returns a manifest that lists them. */
  Manifest repair(Disk disk) {
    var repaired = manifest;
    for (var source : sources) {
      var entry = source.entry();
      var damaged = new LinkedHashMap<>(findings);
      damaged.values().removeIf(rows -> !changes(rows, source));
      if (!damaged.isEmpty()) {
        int number = repaired.nextSegment();
        var target =
            new SegmentFiles.SegmentIo(
                disk,
                SegmentFiles.folder(folder, number),
                EngineSettings.DEFAULT_VECTOR_CHUNK_BYTES,
                new ShardIoUsageMeter(),
                Reservation.UNLIMITED,
                _ -> false);
        var copy = new SparseRewriter(source.segment(), damaged, target).run(entry);
        repaired = repaired.replacing(entry.number(), uncounted(number, entry, copy));
      } else if (!isCountedRight(source)) {
        repaired =
            repaired.replacing(entry.number(), uncounted(entry.number(), entry, entry.files()));
      }
    }
    return repaired;
  }

  private static boolean changes(Map<Location, Finding> rows, Source source) {
    return rows.entrySet().stream()
        .anyMatch(row ->
            row.getKey().segment().equals(source.segment())
                && row.getValue().outcome() != Outcome.DOUBTFUL);
  }

  private static SegmentEntry uncounted(int number, SegmentEntry entry, SegmentFiles files) {
    return new SegmentEntry(number, entry.sealed(), entry.sorted(), entry.vectors(), files);
  }

  /** Returns what {@link #repair} does to the points that still exist. */
  List<VectorRepair> repairs() {
    var repairs = new ArrayList<VectorRepair>();
    for (var field : manifest.schema().fields()) {
      var points = new EnumMap<Outcome, SortedSet<PointId>>(Outcome.class);
      findings
          .getOrDefault(field, Map.of())
          .forEach((row, finding) -> {
            if (row.segment().deleted().deletedBy(row.row()) == 0) {
              points.computeIfAbsent(finding.outcome(), _ -> new TreeSet<>()).add(row.id());
            }
          });
      points.forEach(
          (outcome, ids) -> repairs.add(new VectorRepair(field.name(), outcome, List.copyOf(ids))));
    }
    return repairs;
  }

  @Override
  public void close() {
    sources.forEach(source -> source.segment().close());
    files.close();
  }
}
