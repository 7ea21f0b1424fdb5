package io.sampo.shard.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An index from version vectors to positions in a replica's WAL, used to find where another
 * replica's missing operations start. Checkpoints are dense near the WAL's end and sparser with
 * age. Immutable.
 *
 * @param marks checkpoints in ascending order
 * @param merged operations that arrived as merged points and so are not in this WAL
 */
public record VersionToWalOffsetIndex(List<Checkpoint> marks, VersionVector merged) {
  /**
   * The number of WAL events between recent checkpoints. A catch-up from such a checkpoint may read
   * this many extra events, which is cheap.
   */
  private static final long STEP = 256;

  /**
   * Limits the gaps in the WAL position index: an entry that is n events old is at most n / 8
   * events from the next entry.
   */
  private static final long CHECKPOINT_SPACING_DIVISOR = 8;

  public static final VersionToWalOffsetIndex NONE =
      new VersionToWalOffsetIndex(
          List.of(new Checkpoint(0, VersionVector.NONE)), VersionVector.NONE);

  /** The replica's version vector after the given event. */
  public record Checkpoint(long operation, VersionVector versionVector) {}

  public VersionToWalOffsetIndex {
    marks = List.copyOf(marks);
    if (marks.isEmpty()) {
      throw new IllegalArgumentException("a log begins somewhere");
    }
  }

  /**
   * Returns the WAL position index after {@code operation} was logged. Periodically adds an entry
   * and thins out older ones.
   */
  public VersionToWalOffsetIndex after(long operation, VersionVector versionVector) {
    if (operation % STEP != 0) {
      return this;
    }
    var kept = new ArrayList<Checkpoint>();
    for (int at = 0; at < marks.size(); at++) {
      long next = at + 1 < marks.size() ? marks.get(at + 1).operation() : operation;
      long before = kept.isEmpty() ? 0 : kept.getLast().operation();
      boolean needed =
          next - before > (operation - marks.get(at).operation()) / CHECKPOINT_SPACING_DIVISOR;
      if (kept.isEmpty() || needed) {
        kept.add(marks.get(at));
      }
    }
    kept.add(new Checkpoint(operation, versionVector));
    return new VersionToWalOffsetIndex(kept, merged);
  }

  /**
   * Returns a copy of this index that marks the given operations as unavailable in the WAL. The
   * replica received them only indirectly, by copying points from another replica.
   */
  public VersionToWalOffsetIndex merged(VersionVector more) {
    return new VersionToWalOffsetIndex(marks, merged.with(more));
  }

  /** Returns a new WAL position index that starts at {@code operation}, which emptied the shard. */
  public VersionToWalOffsetIndex emptied(long operation) {
    return new VersionToWalOffsetIndex(
        List.of(new Checkpoint(operation, VersionVector.NONE)), VersionVector.NONE);
  }

  /**
   * Returns the WAL sequence number after which a replica with version vector {@code known} must
   * start reading to catch up. Returns -1 if this WAL may not contain all the operations that the
   * replica needs.
   *
   * @param firstKept the oldest event that can still be read
   */
  public long from(VersionVector known, long firstKept) {
    if (!known.covers(merged)) {
      return -1;
    }
    long from = -1;
    for (var mark : marks) {
      if (!known.covers(mark.versionVector())) {
        break;
      }
      if (mark.operation() >= firstKept - 1) {
        from = mark.operation();
      }
    }
    return from;
  }

  /**
   * Returns operations that include all those which this WAL may lack, or empty if no checkpoint is
   * retained.
   */
  public Optional<VersionVector> floor(long firstKept) {
    return marks.stream()
        .filter(mark -> mark.operation() >= firstKept - 1)
        .findFirst()
        .map(mark -> mark.versionVector().with(merged));
  }
}
