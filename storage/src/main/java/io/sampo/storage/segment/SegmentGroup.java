package io.sampo.storage.segment;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.segment.UsageMeter.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Segments that together hold at most one living row of an id: sealed ones, and the one that takes
 * rows. Used by one thread at a time.
 */
final class SegmentGroup {
  private final Supplier<Segment> fresh;
  private final long sealBytes;
  private final Tally tally;
  private final List<Segment> sealed = new ArrayList<>();
  private @Nullable SegmentAppender appender;

  private final Deferral deferral = new Deferral();

  /** For each row that is not written yet the one that it replaces. */
  private final List<@Nullable Location> replaced = new ArrayList<>();

  /**
   * An empty group; its first segment comes with its first row.
   *
   * @param fresh makes the next segment that takes rows
   * @param tally counts what is written
   */
  SegmentGroup(Supplier<Segment> fresh, long sealBytes, Tally tally) {
    this.fresh = fresh;
    this.sealBytes = sealBytes;
    this.tally = tally;
  }

  /** A row that no operation has ended. */
  record Location(Segment segment, int row) {
    PointId id() {
      return segment.rows().id(row);
    }

    /** The operation that added it. */
    long began() {
      return segment.rows().operation(row);
    }

    /** Whether clients do not see it yet. */
    boolean isDeferred() {
      return row >= segment.seen().bound();
    }
  }

  /** What clients do not see yet. */
  Deferral deferral() {
    return deferral;
  }

  /** Adds segments that are there already, oldest first, the appendable one last. */
  void restore(List<Segment> segments) {
    for (var segment : segments) {
      if (segment.isSealed()) {
        sealed.add(segment);
      } else {
        appender = new SegmentAppender(segment, tally);
      }
    }
  }

  /** All segments, oldest first, the appendable one last. */
  List<Segment> segments() {
    var all = new ArrayList<>(sealed);
    if (appender != null) {
      all.add(appender.segment());
    }
    return all;
  }

  /** Where rows are added; {@link #write} must follow. */
  SegmentAppender appender() {
    var open = appender;
    if (open == null) {
      open = new SegmentAppender(fresh.get(), tally);
      appender = open;
    }
    return open;
  }

  /** Whether no written row lives. */
  boolean isEmpty() {
    for (var segment : sealed) {
      if (segment.liveCount() > 0) {
        return false;
      }
    }
    return appender == null || appender.segment().liveCount() == 0;
  }

  /** The living row of this id among those written, {@code null} if there is none. */
  @Nullable Location find(PointId id) {
    return switch (id) {
      case PointId.Num(var value) -> find(0, value, false);
      case PointId.Uuid(var high, var low) -> find(high, low, true);
    };
  }

  private @Nullable Location find(long high, long low, boolean uuid) {
    if (appender != null) {
      var row = living(appender.segment(), high, low, uuid);
      if (row >= 0) {
        return new Location(appender.segment(), row);
      }
    }
    for (int i = sealed.size() - 1; i >= 0; i--) {
      var row = living(sealed.get(i), high, low, uuid);
      if (row >= 0) {
        return new Location(sealed.get(i), row);
      }
    }
    return null;
  }

  private static int living(Segment segment, long high, long low, boolean uuid) {
    var row = segment.ids().newest(high, low, uuid);
    return row >= 0 && segment.deleted().endedBy(row) == 0 ? row : -1;
  }

  /**
   * The row whose place another one took, {@code null} if the point was not there, or the row is
   * not any more.
   */
  @Nullable Location before(Location row) {
    var id = row.id();
    long began = row.began();
    for (var segment : segments()) {
      for (int old = segment.ids().newest(id); old >= 0; old = segment.ids().older(old)) {
        // An operation may have the same id several times: then its rows end each other.
        var isEarlier =
            segment.rows().operation(old) < began || (segment == row.segment() && old < row.row());
        if (isEarlier && segment.deleted().endedBy(old) == began) {
          return new Location(segment, old);
        }
      }
    }
    return null;
  }

  /** Ends a living row. */
  void end(Location location, long operation) {
    location.segment().deleted().end(location.row(), operation);
    deferral.ended(location);
  }

  /**
   * Completes a row whose vectors are with the {@link #appender}.
   *
   * @param old the living row of the same id, {@code null} if there is none
   */
  void add(
      PointId id,
      long operation,
      Stamp existence,
      Payload payload,
      byte[] cells,
      @Nullable Location old) {
    appender().add(id, operation, existence, payload, cells);
    replaced.add(old);
    if (appender().isFull()) {
      write(operation);
    }
  }

  /** Writes the rows that were added, and ends those that they replace. */
  void write(long operation) {
    if (replaced.isEmpty() || appender == null) {
      return;
    }
    var segment = appender.segment();
    var first = segment.rowCount();
    appender.write(
        row -> {
          if (row == first) {
            segment.seen().adding(segment, replaced.size());
          }
          replace(new Location(segment, row), replaced.get(row - first), operation);
        });
    replaced.clear();
  }

  private void replace(Location row, @Nullable Location old, long operation) {
    // The same id may have come twice in this batch: then the earlier row is not in `old`.
    var earlier = new Location(row.segment(), row.segment().ids().put(row.row()));
    var isLater = endIfAlive(earlier, operation);
    var isChange = old != null && endIfAlive(old, operation);
    deferral.added(row, isLater ? earlier : isChange ? old : null);
  }

  private static boolean endIfAlive(Location row, long operation) {
    var isAlive = row.row() >= 0 && row.segment().deleted().endedBy(row.row()) == 0;
    if (isAlive) {
      row.segment().deleted().end(row.row(), operation);
    }
    return isAlive;
  }

  /** Writes which rows have ended; the last step of an operation. */
  void writeEnds() {
    for (var segment : sealed) {
      segment.deleted().write();
    }
    if (appender != null) {
      appender.segment().deleted().write();
    }
  }

  /** Lets go of the buffers of the largest batch so far; between operations. */
  void releaseBuffers() {
    if (appender != null && appender.isEmpty()) {
      appender = new SegmentAppender(appender.segment(), tally);
    }
  }

  /** Closes the appendable segment when it is large enough, and begins a new one. */
  void sealWhenLarge() {
    if (appender != null && appender.segment().bytes() >= sealBytes) {
      roll();
    }
  }

  /** Closes the appendable segment and begins a new one. */
  void roll() {
    var open = appender;
    if (open != null) {
      var next = fresh.get();
      open.segment().seal();
      sealed.add(open.segment());
      appender = new SegmentAppender(next, tally);
    }
  }

  /**
   * The sealed segments with these numbers, after closing the appendable one if it is among them.
   */
  List<Segment> sealed(List<Integer> numbers) {
    if (appender != null && numbers.contains(appender.segment().number())) {
      roll();
    }
    return sealed.stream().filter(segment -> numbers.contains(segment.number())).toList();
  }

  /** Whether all of these are sealed segments of the group. */
  boolean contains(List<Segment> segments) {
    return sealed.containsAll(segments);
  }

  /**
   * Puts a rewritten segment in the place of others.
   *
   * @return whether there is anything in it, so that it stays
   */
  boolean replace(List<Segment> old, Segment rewritten) {
    sealed.removeAll(old);
    sealed.add(rewritten);
    deferral.replaced(old, rewritten, this);
    var isNeeded = rewritten.liveCount() > 0 || rewritten.seen().formerCount() > 0;
    if (!isNeeded) {
      sealed.remove(rewritten);
    }
    return isNeeded;
  }

  /** Lets go of all segments and returns them. */
  List<Segment> clear() {
    var all = segments();
    sealed.clear();
    appender = null;
    deferral.release(all);
    return all;
  }
}
