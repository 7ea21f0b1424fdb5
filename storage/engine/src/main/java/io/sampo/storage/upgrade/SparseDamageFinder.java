package io.sampo.storage.upgrade;

import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.VectorValue.Sparse;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.StoredPayload;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.segment.write.WritableSegmentSet;
import io.sampo.storage.segment.write.WritableSegmentSet.Location;
import io.sampo.storage.shard.VectorRepair.Outcome;
import io.sampo.storage.vector.SparseDamage;
import io.sampo.storage.vector.SparseVectorRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the values of one sparse vector that releases 0.2.0 and 0.3.0 damaged in a shard.
///
/// While the appendable segment was older than the vector's modifier, an edit copied the point's
/// old value although it should have replaced it:
///
/// | Write | The new row | Evidence |
/// |---|---|---|
/// | A value | Old bytes, then new ones; counted twice | It starts with the superseded row |
/// | A deletion | The old bytes | It has a new timestamp, as has a repeated value |
/// | Another vector | A copy of the damaged bytes | It equals a damaged row |
///
/// A merge drops superseded rows and corrects the counts. After it, and in copies on other
/// replicas, only the content is left for {@link SparseDamage} to judge.
final class SparseDamageFinder {
  private static final int ABSENT = -1;

  private final VectorField field;
  private final VectorSchema schema;
  private final List<Source> sources;
  private final Map<Location, Finding> findings = new HashMap<>();

  /** An open segment that has counted its vectors itself, and what the manifest says of it. */
  record Source(Segment segment, SegmentEntry entry) {}

  /**
   * The verdict on one row.
   *
   * @param entries the size of the true value at the end of the row, or -1 if there is none
   */
  record Finding(Outcome outcome, int entries) {
    @Nullable Sparse apply(Sparse stored) {
      return entries == ABSENT ? null : SparseDamage.lastPart(stored, entries);
    }
  }

  private SparseDamageFinder(VectorField field, VectorSchema schema, List<Source> sources) {
    this.field = field;
    this.schema = schema;
    this.sources = sources;
  }

  /** Returns the damaged rows, including superseded ones, of the segments that are not checked. */
  static Map<Location, Finding> find(VectorField field, VectorSchema schema, List<Source> sources) {
    var finder =
        new SparseDamageFinder(
            field,
            schema,
            sources.stream().filter(one -> one.segment.layout().slot(field) >= 0).toList());
    // In the order of the manifest, a row comes before its copies.
    finder.sources.stream().filter(source -> !source.entry.isChecked()).forEach(finder::scan);
    return finder.findings;
  }

  private void scan(Source source) {
    var segment = source.segment;
    int slot = segment.layout().slot(field);
    var stored = source.entry.counts();
    boolean isOvercounted =
        !stored.isEmpty() && stored.get(slot).rows() > segment.vectors(slot).count();
    // What an edit that left the value as it was means, as far as the rows so far tell.
    Outcome ofUnchanged =
        isOvercounted ? Outcome.REMOVED : source.entry.modifierChanged() ? Outcome.DOUBTFUL : null;
    try (var tally = segment.place().usage().tally()) {
      for (int number = 0; number < segment.rowCount(); number++) {
        var row = new Location(segment, number);
        if (!hasVector(row)) {
          continue;
        }
        var old =
            isOvercounted || segment.rows().hasFieldTimestamps(number) ? superseded(row) : null;
        int appended = old == null ? ABSENT : appendedEntries(old, row);
        Finding finding = null;
        if (appended > 0) {
          finding = ofWritten(SparseDamage.lastPart(value(row), appended));
          ofUnchanged =
              ofUnchanged == null ? null : Outcome.REPAIRED; // the fault is at work from here
        } else if (old != null && appended == 0) {
          finding = ofEqual(old, row, ofUnchanged, tally);
        }
        if (finding == null && SparseDamage.isDamaged(value(row))) {
          finding = ofWritten(value(row));
        }
        if (finding != null) {
          findings.put(row, finding);
        }
      }
    }
  }

  /** Judges a written value, which is damaged too if it was copied from another replica. */
  private static Finding ofWritten(Sparse value) {
    return SparseDamage.isDamaged(value)
        ? SparseDamage.recover(value)
            .map(last -> new Finding(Outcome.REPAIRED, last.indices().length))
            .orElse(new Finding(Outcome.REMOVED, ABSENT))
        : new Finding(Outcome.REPAIRED, value.indices().length);
  }

  /** Judges a row whose value equals that of the row that it superseded. */
  private @Nullable Finding ofEqual(
      Location old, Location row, @Nullable Outcome ofUnchanged, UsageCounter tally) {
    var before = stamps(old, old.payload(), tally);
    var after = stamps(row, row.segment().originalPayload(row.row()), tally);
    if (!after.existence().equals(before.existence())) {
      return null; // an upsert, which has not copied anything
    }
    var written = after.ofVector(field.name());
    if (!written.isAfter(before.ofVector(field.name())) || !written.equals(after.latest())) {
      return findings.get(old);
    }
    if (ofUnchanged != Outcome.DOUBTFUL) {
      return ofUnchanged == null ? null : new Finding(ofUnchanged, ABSENT);
    }
    return SparseDamage.isDamaged(value(row))
        ? new Finding(Outcome.REMOVED, ABSENT)
        : new Finding(Outcome.DOUBTFUL, value(row).indices().length);
  }

  private PointWriteTimestamps stamps(Location row, StoredPayload payload, UsageCounter tally) {
    var existence = row.segment().rows().stamp(row.row());
    return FieldWriteTimestamps.decode(
            existence, true, payload.read(tally).fieldTimestamps(), schema)
        .stamps();
  }

  /** Returns the superseded row, if it has the vector and no merge has dropped it. */
  private @Nullable Location superseded(Location row) {
    var old = WritableSegmentSet.before(row, sources.stream().map(Source::segment).toList());
    return old != null && hasVector(old) ? old : null;
  }

  /** Returns how many entries follow the old row's bytes, or -1 if the row starts otherwise. */
  private int appendedEntries(Location old, Location row) {
    var before = vectors(old).memory(old.row());
    var after = vectors(row).memory(row.row());
    long mismatch = before.mismatch(after);
    boolean startsWithOld = mismatch < 0 || (mismatch > 0 && mismatch == before.byteSize());
    return startsWithOld ? SparseVectorRows.size(after) - SparseVectorRows.size(before) : ABSENT;
  }

  private boolean hasVector(Location row) {
    return row.segment().rows().hasVector(row.row(), row.segment().layout().slot(field));
  }

  private Sparse value(Location row) {
    return (Sparse) vectors(row).get(row.row());
  }

  private VectorFieldStorage vectors(Location row) {
    return row.segment().vectors(row.segment().layout().slot(field));
  }
}
