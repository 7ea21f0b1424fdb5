package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import java.nio.file.Path;
import java.util.BitSet;

/** A folder on a simulated volume. Its points are numbers, which {@link CopyInvariants} issues. */
final class SimulatedCopy {
  /** An error that passes. */
  enum Fault {
    NONE,
    /** The replica does not open, but its record and manifest can be read. */
    BLOCKED,
    UNREADABLE
  }

  Path folder;
  Place place;
  CopyRecord record;
  BitSet points = new BitSet();
  VersionVector operations = VersionVector.NONE;
  long writtenSeconds;

  /** False if the folder has only a record. */
  boolean hasShard;

  /** True for an orphan that its replica takes back when its collection returns. */
  boolean mayReturn;

  // A snapshot lacks the remaining fields.
  Fault fault = Fault.NONE;
  long watchedSeconds;
  CopyRule rule = CopyRule.UNDECIDED;

  SimulatedCopy(Path folder, Place place, CopyRecord record) {
    this.folder = folder;
    this.place = place;
    this.record = record;
  }

  SimulatedCopy duplicate() {
    var twin = new SimulatedCopy(folder, place, record);
    twin.adopt(this);
    twin.hasShard = hasShard;
    twin.mayReturn = mayReturn;
    return twin;
  }

  void adopt(SimulatedCopy source) {
    points = (BitSet) source.points.clone();
    operations = source.operations;
    writtenSeconds = source.writtenSeconds;
    hasShard = true;
  }

  Copy asCopy() {
    return new Copy(folder, place, record);
  }

  ReplicaId id() {
    return record.id();
  }

  @Override
  public String toString() {
    return "%s %d/%d%s (incarnation %d, arrival %d, ring %d, %s since %d) %s"
        .formatted(
            place,
            record.collection().getLeastSignificantBits(),
            record.shard(),
            record.key(),
            record.incarnation(),
            record.arrival(),
            record.ringSize(),
            record.reason(),
            record.since(),
            points);
  }
}
