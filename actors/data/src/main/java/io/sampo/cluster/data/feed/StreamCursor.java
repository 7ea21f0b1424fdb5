package io.sampo.cluster.data.feed;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A client's place in the change stream. The client holds it as text, and the server keeps
/// nothing. See `docs/contributing/protocols.md#the-change-stream`.
///
/// The stream does not deliver operations. It takes the ids of the points that they write, and
/// delivers the current state of those points. A {@link FeedCursor} alone cannot describe that, so
/// this record adds three things.
///
/// ## Terms
///
/// - *Seen* operations: a point's current state may show operations that the feed's cursor has not
///   reached yet. The client has seen their effects, although their ids are still to come.
/// - A *cut*: a page may end inside an operation with many points. The cut records how many of them
///   are delivered. A log can have several cuts, because replicas log concurrent operations in
///   different orders, so another source may continue with another operation.
/// - The *scan* delivers all points that exist, beside the changes.
///
/// ## States
///
/// | State | Entered | A page has |
/// |---|---|---|
/// | Scanning: `scan` is set | By a reader that starts with a scan, and again from the first point when a selected vector is deleted | Changes in up to half of it, and the scan's next points in the rest |
/// | Following: `scan` is `null` | By any other new reader, and after the last point of the last ring | Changes |
///
/// ## Steps of a page
///
/// 1. {@link ClusterFeed#begin} chooses sources that have the {@linkplain #required required}
///    operations.
/// 2. {@link PageBuilder} delivers the points of the next operations, without those that a cut
///    covers, and then those of the scan.
/// 3. {@link #advance} returns the client's next cursor.
///
/// ## Invariants
///
/// They hold from one cursor to the next. A decoded cursor is a client's input, which is validated
/// and never asserted.
///
/// - The collection and the shard keys never change, because the client's rights are checked
///   against them.
/// - A log's position and its seen operations only grow. So no later source is behind an earlier
///   one, and no point goes back in time.
/// - An operation enters a position only when all its points are delivered. A point may be
///   delivered twice, but is never skipped.
///
/// @param name the collection or alias that the last request named. If that name now means another
///   collection, the reader has a gap; under another name, the request is a mistake.
/// @param feed the operations whose points are all delivered
/// @param seen by log, the operations whose effects the delivered points may show
/// @param cuts by log, the operations that are delivered in part, the latest first
/// @param scan the progress of the scan, or `null` if none runs
record StreamCursor(
    String name,
    FeedCursor feed,
    Map<ShardLog, VersionVector> seen,
    Map<ShardLog, List<Cut>> cuts,
    @Nullable Scan scan) {
  /**
   * The most cuts that a cursor keeps per log. Each replica of a shard can cause one, and no shard
   * is expected to have this many. Forgetting a cut only delivers some points again.
   */
  static final int MAX_CUTS = 16;

  private static final byte FORMAT = 4;

  /**
   * The most holes that a version vector in a client's cursor may have. Comparing version vectors
   * takes time quadratic in their holes, so this bounds the cost of a forged cursor. A real one has
   * few, because replicas soon fetch the operations that they have missed.
   */
  private static final int MAX_HOLES = 1024;

  /** A cut: the first {@code points} points of the operation with this stamp are delivered. */
  record Cut(Stamp stamp, int points) {}

  /**
   * The progress of a scan. It visits the rings in the order of their first shards' ids, and the
   * points of each ring in the order of their ids.
   *
   * @param firstShard the rings whose first shard has a lower id are done
   * @param after the last point that is done in the ring that begins with {@code firstShard}, or
   *     {@code null} if there is none yet
   */
  record Scan(int firstShard, @Nullable PointId after) {
    static final Scan START = new Scan(0, null);
  }

  /** Returns the cursor of a new reader, which starts at a cursor of the feed. */
  static StreamCursor at(String name, FeedCursor position, @Nullable Scan scan) {
    return new StreamCursor(name, position, Map.of(), Map.of(), scan);
  }

  /**
   * Returns the operations that a replica must have to be this reader's source for a log. With
   * fewer, it could return an older state of a point than the reader has received.
   */
  VersionVector required(ShardLog log) {
    return feed.known(log).with(seen.getOrDefault(log, VersionVector.NONE));
  }

  /** Returns the cursor after a page. */
  StreamCursor advance(
      FeedCursor nextFeed,
      Map<ShardLog, VersionVector> nextSeen,
      Map<ShardLog, List<Cut>> nextCuts,
      @Nullable Scan nextScan) {
    assert nextFeed.collection().equals(feed.collection()) : "the collection has changed";
    assert Objects.equals(nextFeed.keys(), feed.keys()) : "the shard keys have changed";
    assert nextFeed.covers(feed) : "a position has moved back";
    assert seen.entrySet().stream()
            .allMatch(log ->
                nextSeen.getOrDefault(log.getKey(), VersionVector.NONE).covers(log.getValue()))
        : "seen operations were forgotten";
    return new StreamCursor(name, nextFeed, nextSeen, nextCuts, nextScan);
  }

  StreamCursor withName(String requested) {
    return new StreamCursor(requested, feed, seen, cuts, scan);
  }

  String encode() {
    return CursorCodec.encode(FORMAT, this::write);
  }

  static StreamCursor decode(String text) {
    return CursorCodec.decode(FORMAT, text, StreamCursor::read);
  }

  private void write(ByteWriter out) {
    out.text(name);
    CursorCodec.write(feed, out);

    for (var log : feed.positions().keySet()) {
      var ahead = seen.get(log);
      boolean isAhead = ahead != null && !feed.known(log).covers(ahead);
      out.flag(isAhead);
      if (isAhead) {
        CursorCodec.writeVersions(required(log), out);
      }

      var begun = cuts.getOrDefault(log, List.of());
      out.int8(begun.size());
      for (var cut : begun) {
        out.int64(cut.stamp().peer().value());
        out.int32(cut.stamp().clock());
        out.int64(cut.stamp().tick());
        out.int64(cut.stamp().hlt());
        out.int32(cut.points());
      }
    }
    out.flag(scan != null);
    if (scan != null) {
      out.int32(scan.firstShard());
      CursorCodec.writeId(scan.after(), out);
    }
  }

  private static StreamCursor read(ByteReader in) {
    var name = in.text();
    var feed = CursorCodec.readCursor(in);
    feed.migration().unconfirmed().values().forEach(StreamCursor::checkHoles);
    var seen = new HashMap<ShardLog, VersionVector>();

    var cuts = new HashMap<ShardLog, List<Cut>>();
    for (var log : feed.positions().keySet()) {
      checkHoles(feed.known(log));
      if (in.flag()) {
        seen.put(log, checkHoles(CursorCodec.readVersions(in)));
      }

      var begun = new ArrayList<Cut>();
      for (int left = in.int8(); left > 0; left--) {
        var stamp = new Stamp(new PeerId(in.int64()), in.int32(), in.int64(), in.int64());
        begun.add(new Cut(stamp, Math.max(0, in.int32())));
      }
      cuts.put(log, List.copyOf(begun));
    }
    var scan = in.flag() ? new Scan(in.int32(), CursorCodec.readId(in)) : null;
    return new StreamCursor(name, feed, seen, cuts, scan);
  }

  private static VersionVector checkHoles(VersionVector versions) {
    if (versions.clocks().values().stream().mapToInt(ticks -> ticks.beyond().size()).sum()
        > MAX_HOLES) {
      throw new RejectedException(CursorCodec.MALFORMED);
    }
    return versions;
  }
}
