package io.sampo.storage.upgrade;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ReadOnlyDisk;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentValidator;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.write.WritableSegmentSet.Location;
import io.sampo.storage.shard.VectorRepair;
import io.sampo.storage.shard.VectorRepair.Outcome;
import io.sampo.storage.upgrade.SparseDamageFinder.Finding;
import io.sampo.storage.upgrade.SparseDamageFinder.Source;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Checks the segments of a shard that a release before 0.4.0 wrote, and repairs their sparse
 * vectors. It changes no existing file. Methods block, and throw {@code Corrupt} for any other
 * damage.
 */
public final class ShardUpgrader {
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
   * Returns the manifest of the repaired shard, which lists copies of the damaged segments.
   *
   * @param repairs gets what was done to the points that still exist
   */
  public static Manifest upgrade(
      Disk disk, Path folder, Manifest manifest, List<VectorRepair> repairs) {
    return manifest.isChecked()
        ? manifest
        : new ShardUpgrader(folder, manifest)
            .inspect(upgrader -> {
              repairs.addAll(upgrader.repairs());
              return upgrader.repair(disk);
            });
  }

  /** Returns true if {@link #upgrade} has anything to repair or to report. */
  public static boolean needsRepair(Path folder, Manifest manifest) {
    return !manifest.isChecked()
        && !new ShardUpgrader(folder, manifest).inspect(ShardUpgrader::isIntact);
  }

  private <T> T inspect(Function<ShardUpgrader, T> result) {
    try (files) {
      try {
        findDamage();
        return result.apply(this);
      } finally {
        sources.forEach(source -> source.segment().close());
      }
    }
  }

  private void findDamage() {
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

  private boolean isIntact() {
    return findings.values().stream().allMatch(Map::isEmpty)
        && sources.stream().allMatch(ShardUpgrader::isCountedRight);
  }

  private static boolean isCountedRight(Source source) {
    var stored = source.entry().counts();
    return stored.isEmpty() || stored.equals(source.segment().vectorCounts());
  }

  private Manifest repair(Disk disk) {
    var repaired = manifest;
    for (var source : sources) {
      var entry = source.entry();
      var damaged = new LinkedHashMap<>(findings);
      damaged.values().removeIf(rows -> !changes(rows, source));
      if (!damaged.isEmpty()) {
        int number = repaired.nextSegment();
        var target =
            SegmentFiles.SegmentIo.offline(
                disk, SegmentFiles.folder(folder, number), Reservation.UNLIMITED);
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

  private List<VectorRepair> repairs() {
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
}
