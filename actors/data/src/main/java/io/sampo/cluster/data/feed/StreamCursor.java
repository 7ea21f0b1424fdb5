package io.sampo.cluster.data.feed;

import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Stamp;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The position of a reader of the change stream.
 *
 * @param name the name in the last request, which tells a re-created collection from another one
 * @param seen by log, the operations that the delivered points may reflect
 * @param cuts by log, the operations of whose points only some are delivered. Replicas log
 *     concurrent writes in different orders, so each may begin another.
 * @param scan the progress of the initial scan, or {@code null} if there is none left to do
 */
record StreamCursor(
    String name,
    FeedCursor feed,
    Map<ShardLog, VersionVector> seen,
    Map<ShardLog, List<Cut>> cuts,
    @Nullable Scan scan) {
  /** More than a shard has replicas. A cut that is forgotten only repeats changes. */
  static final int MAX_CUTS = 16;

  private static final byte FORMAT = 4;

  /** Far more holes than a replica has. Comparing version vectors is quadratic in them. */
  private static final int MAX_HOLES = 1024;

  /** The first {@code points} points of the operation with this stamp are delivered. */
  record Cut(Stamp stamp, int points) {}

  /** The scan has passed the hash rings before that of this first shard, and its ids up to one. */
  record Scan(int firstShard, @Nullable PointId after) {
    static final Scan START = new Scan(0, null);
  }

  /** Returns the cursor of a reader that has received nothing yet. */
  static StreamCursor at(String name, FeedCursor position, @Nullable Scan scan) {
    return new StreamCursor(name, position, Map.of(), Map.of(), scan);
  }

  /**
   * Returns the operations that a replica needs, so that none of its points is older than before.
   */
  VersionVector required(ShardLog log) {
    return feed.known(log).with(seen.getOrDefault(log, VersionVector.NONE));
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

  private void write(DataOutputStream out) throws IOException {
    CursorCodec.writeText(name, out);
    CursorCodec.write(feed, out);

    for (var log : feed.positions().keySet()) {
      var ahead = seen.get(log);
      boolean isAhead = ahead != null && !feed.known(log).covers(ahead);
      out.writeBoolean(isAhead);
      if (isAhead) {
        CursorCodec.writeVersions(required(log), out);
      }

      var begun = cuts.getOrDefault(log, List.of());
      out.writeByte(begun.size());
      for (var cut : begun) {
        out.writeLong(cut.stamp().peer().value());
        out.writeInt(cut.stamp().clock());
        out.writeLong(cut.stamp().tick());
        out.writeLong(cut.stamp().hlt());
        out.writeInt(cut.points());
      }
    }
    out.writeBoolean(scan != null);
    if (scan != null) {
      out.writeInt(scan.firstShard());
      CursorCodec.writeId(scan.after(), out);
    }
  }

  private static StreamCursor read(DataInputStream in) throws IOException {
    var name = CursorCodec.readText(in);
    var feed = CursorCodec.readCursor(in);
    feed.migration().unconfirmed().values().forEach(StreamCursor::checkHoles);
    var seen = new HashMap<ShardLog, VersionVector>();

    var cuts = new HashMap<ShardLog, List<Cut>>();
    for (var log : feed.positions().keySet()) {
      checkHoles(feed.known(log));
      if (in.readBoolean()) {
        seen.put(log, checkHoles(CursorCodec.readVersions(in)));
      }

      var begun = new ArrayList<Cut>();
      for (int left = in.readByte(); left > 0; left--) {
        var stamp =
            new Stamp(new PeerId(in.readLong()), in.readInt(), in.readLong(), in.readLong());
        begun.add(new Cut(stamp, Math.max(0, in.readInt())));
      }
      cuts.put(log, List.copyOf(begun));
    }
    var scan = in.readBoolean() ? new Scan(in.readInt(), CursorCodec.readId(in)) : null;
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
