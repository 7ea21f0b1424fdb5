package io.sampo.storage.segment.write;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentAppender;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.StoredPayload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A group of sealed segments plus one appendable segment, which together hold at most one live row
 * per id. A shard has one such group for points and one for tombstones. Not thread-safe.
 */
public final class WritableSegmentSet {
  private final Supplier<Segment> fresh;
  private final long sealBytes;
  private final UsageCounter tally;
  private final List<Segment> sealed = new ArrayList<>();
  private @Nullable SegmentAppender appender;

  private final PointsHiddenUntilIndexed deferral = new PointsHiddenUntilIndexed();

  /** For each buffered row, the row that it will supersede. */
  private final List<@Nullable Location> replaced = new ArrayList<>();

  /**
   * Creates an empty segment set. Its first segment is created on demand.
   *
   * @param fresh creates the next appendable segment
   * @param tally counts written bytes
   */
  public WritableSegmentSet(Supplier<Segment> fresh, long sealBytes, UsageCounter tally) {
    this.fresh = fresh;
    this.sealBytes = sealBytes;
    this.tally = tally;
  }

  /** The address of a row: its segment and row number. */
  public record Location(Segment segment, int row) {
    public PointId id() {
      return segment.rows().id(row);
    }

    /** Returns the file location of this row's latest payload, ignoring still buffered updates. */
    public StoredPayload payload() {
      return segment.updates().current().of(row);
    }

    /** Returns the number of the operation that appended the row. */
    long began() {
      return segment.rows().operation(row);
    }

    /** Returns true if the row is hidden from clients until its segment is indexed. */
    boolean isDeferred() {
      return row >= segment.seen().bound();
    }
  }

  /** Returns the tracker of rows that are hidden until their segment is indexed. */
  public PointsHiddenUntilIndexed deferral() {
    return deferral;
  }

  public void restore(Segment segment) {
    if (segment.isSealed()) {
      sealed.add(segment);
    } else {
      appender = new SegmentAppender(segment, tally);
    }
  }

  /** Returns all segments, oldest first and the appendable one last. */
  public List<Segment> segments() {
    var all = new ArrayList<>(sealed);
    if (appender != null) {
      all.add(appender.segment());
    }
    return all;
  }

  /** Returns the appender, creating a segment if needed. Call {@link #write} after adding rows. */
  public SegmentAppender appender() {
    var open = appender;
    if (open == null) {
      open = new SegmentAppender(fresh.get(), tally);
      appender = open;
    }
    return open;
  }

  /** Returns true if none of these segments has a live row. Ignores rows in the write buffer. */
  public boolean isEmpty() {
    for (var segment : sealed) {
      if (segment.liveCount() > 0) {
        return false;
      }
    }
    return appender == null || appender.segment().liveCount() == 0;
  }

  /** Returns the id's live row, or {@code null}. Ignores buffered rows. */
  public @Nullable Location find(PointId id) {
    return switch (id) {
      case PointId.Num(var value) -> find(0, value, false);
      case PointId.Uuid(var high, var low) -> find(high, low, true);
    };
  }

  private @Nullable Location find(long high, long low, boolean uuid) {
    if (appender != null) {
      var row = liveRow(appender.segment(), high, low, uuid);
      if (row >= 0) {
        return new Location(appender.segment(), row);
      }
    }
    for (int i = sealed.size() - 1; i >= 0; i--) {
      var row = liveRow(sealed.get(i), high, low, uuid);
      if (row >= 0) {
        return new Location(sealed.get(i), row);
      }
    }
    return null;
  }

  private static int liveRow(Segment segment, long high, long low, boolean uuid) {
    var row = segment.ids().newest(high, low, uuid);
    if (row < 0 || segment.deleted().deletedBy(row) != 0) {
      return -1;
    }
    segment.rows().verify(row); // its stamp decides the write
    return row;
  }

  /**
   * Returns the row that {@code row} superseded, or {@code null} if the point was new or a merge
   * has removed that row.
   */
  @Nullable Location before(Location row) {
    return before(row, segments());
  }

  public static @Nullable Location before(Location row, List<Segment> segments) {
    var id = row.id();
    long began = row.began();
    for (var segment : segments) {
      for (int old = segment.ids().newest(id); old >= 0; old = segment.ids().older(old)) {
        // If one operation writes an id several times, each row supersedes the previous one.
        var isEarlier =
            segment.rows().operation(old) < began || (segment == row.segment() && old < row.row());
        if (isEarlier && segment.deleted().deletedBy(old) == began) {
          return new Location(segment, old);
        }
      }
    }
    return null;
  }

  /** Marks a live row as deleted by the operation with this number. */
  public void end(Location location, long operation) {
    location.segment().deleted().end(location.row(), operation);
    deferral.ended(location);
  }

  /**
   * Buffers a new row. Its vectors must already have been passed to the {@link #appender}.
   *
   * @param old the id's live row, or {@code null}
   */
  public void add(
      PointId id,
      long operation,
      Stamp existence,
      Payload payload,
      byte[] fieldTimestamps,
      @Nullable Location old) {
    appender().add(id, operation, existence, payload, fieldTimestamps);
    replaced.add(old);
    if (appender().isFull()) {
      write(operation);
    }
  }

  /** Writes the buffered rows and deletes the rows that they supersede. */
  public void write(long operation) {
    if (replaced.isEmpty() || appender == null) {
      return;
    }
    var segment = appender.segment();
    var first = segment.rowCount();
    appender.write(row -> {
      if (row == first) {
        segment.seen().adding(segment, replaced.size());
      }
      replace(new Location(segment, row), replaced.get(row - first), operation);
    });
    replaced.clear();
    segment.reserveIdTable();
  }

  private void replace(Location row, @Nullable Location old, long operation) {
    // Look the id up again: `old` misses an earlier write of the same id in this batch.
    var earlier = new Location(row.segment(), row.segment().indexId(row.row()));
    var isLater = endIfAlive(earlier, operation);
    var isChange = old != null && endIfAlive(old, operation);
    deferral.added(row, isLater ? earlier : isChange ? old : null);
  }

  private static boolean endIfAlive(Location row, long operation) {
    var isAlive = row.row() >= 0 && row.segment().deleted().deletedBy(row.row()) == 0;
    if (isAlive) {
      row.segment().deleted().end(row.row(), operation);
    }
    return isAlive;
  }

  /** Appends each segment's buffered deletions to its log, as the last step of an operation. */
  public void writeDeletions() {
    for (var segment : sealed) {
      segment.deleted().write();
    }
    if (appender != null) {
      appender.segment().deleted().write();
    }
  }

  /** Frees the batch buffers, which have grown to the largest batch. Call between operations. */
  public void releaseBuffers() {
    segments().forEach(segment -> segment.updates().releaseBuffers());
    if (appender != null && appender.isEmpty()) {
      appender = new SegmentAppender(appender.segment(), tally);
    }
  }

  /**
   * Seals the appendable segment and starts a new one if it has reached the size threshold. Returns
   * true if the segment was sealed.
   */
  public boolean sealWhenLarge() {
    boolean isLarge = appender != null && appender.segment().bytes() >= sealBytes;
    if (isLarge) {
      roll();
    }
    return isLarge;
  }

  /** Seals the appendable segment and starts a new one. */
  public void roll() {
    var open = appender;
    if (open != null) {
      var next = fresh.get();
      open.segment().seal();
      sealed.add(open.segment());
      appender = new SegmentAppender(next, tally);
    }
  }

  /** Returns the segments with these numbers, first sealing the appendable one if it is listed. */
  public List<Segment> sealed(List<Integer> numbers) {
    if (appender != null && numbers.contains(appender.segment().number())) {
      roll();
    }
    return sealed.stream().filter(segment -> numbers.contains(segment.number())).toList();
  }

  /** Returns true if all the given segments are sealed and still belong to this set. */
  public boolean contains(List<Segment> segments) {
    return sealed.containsAll(segments);
  }

  /**
   * Replaces the source segments of a merge with its output.
   *
   * @return false if the output has no visible rows and was dropped
   */
  public boolean replace(List<Segment> old, Segment rewritten) {
    sealed.removeAll(old);
    sealed.add(rewritten);
    deferral.replaced(old, rewritten, this);
    var isNeeded = rewritten.liveCount() > 0 || rewritten.seen().visibleSupersededCount() > 0;
    if (!isNeeded) {
      sealed.remove(rewritten);
    }
    return isNeeded;
  }

  /** Removes and returns all segments. */
  public List<Segment> clear() {
    var all = segments();
    sealed.clear();
    appender = null;
    deferral.release(all);
    return all;
  }
}
