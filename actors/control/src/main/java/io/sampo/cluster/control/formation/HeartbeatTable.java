package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.formation.HeartbeatBundle.Relayed;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.PeerHealth;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The heartbeats that a peer relays in one round, with a row per member. It travels as its changes
 * from a table that the receiver has. Immutable.
 *
 * <p>Ages, clocks and catalog indexes are relative to an origin, so they stay the same while time
 * passes and all members apply the same catalog changes. A table is identified by its cells,
 * regardless of which peer built it.
 */
final class HeartbeatTable {
  /** The number of cells in a row. Their order is part of the wire format. */
  private static final int COLUMNS = 12;

  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  /** The table that every peer has. */
  static final HeartbeatTable EMPTY = healthy(Stream.of());

  private final long[] origin;
  private final long[][] columns;
  private final long id;

  private HeartbeatTable(long[] origin, long[][] columns) {
    this.origin = origin;
    this.columns = columns;
    var cells = Arrays.stream(columns).flatMapToLong(Arrays::stream);
    id = cells.reduce(0, (hash, cell) -> Long.rotateLeft(hash + cell + 1, 29) * MULTIPLIER);
  }

  /** Returns a table in which all members are alive and alike. Any peer can derive it. */
  static HeartbeatTable healthy(Stream<MemberId> members) {
    var columns = new long[COLUMNS][];
    columns[0] = members.mapToLong(MemberId::value).sorted().toArray();
    Arrays.fill(columns, 1, COLUMNS, new long[columns[0].length]);
    return new HeartbeatTable(new long[COLUMNS], columns);
  }

  /** Returns a table of the same members with these heartbeats, less their addresses. */
  HeartbeatTable with(List<Relayed> heartbeats, long ageMillis, long clockMillis, long index) {
    var from = Arrays.copyOf(new long[] {0, 0, ageMillis, clockMillis, index}, COLUMNS);
    var cells = new long[COLUMNS][size()];
    cells[0] = columns[0];
    Arrays.fill(cells[1], 1);
    for (var relayed : heartbeats) {
      var values = toRow(relayed.heartbeat(), relayed.ageMillis());
      int row = Arrays.binarySearch(cells[0], values[0]);
      for (int column = 1; column < COLUMNS; column++) {
        cells[column][row] = values[column] - from[column];
      }
    }
    return heartbeats.isEmpty() ? EMPTY : new HeartbeatTable(from, cells);
  }

  List<Relayed> heartbeats() {
    var heartbeats = new ArrayList<Relayed>(size());
    var values = new long[COLUMNS];
    for (int row = 0; row < size(); row++) {
      for (int column = 0; column < COLUMNS; column++) {
        values[column] = origin[column] + columns[column][row];
      }
      if (values[1] == 0) {
        heartbeats.add(fromRow(values));
      }
    }
    return heartbeats;
  }

  private static long[] toRow(Heartbeat beat, int ageMillis) {
    return new long[] {
      beat.from().value(),
      0, // 1 in the row of a member without a heartbeat
      ageMillis,
      beat.clockMillis() + ageMillis,
      beat.catalogIndex(),
      beat.logAgeMillis(),
      beat.led() ? 0 : 1,
      beat.control().map(control -> control.up() ? 2 : 1).orElse(0),
      beat.control().map(Heartbeat.Control::uid).orElse(0L),
      beat.control().map(Heartbeat.Control::formation).orElse(0L),
      beat.report().mode() == PeerHealth.Mode.RECOVERY ? 1 : 0,
      (beat.report().mode() == PeerHealth.Mode.COLD ? 1 : 0)
          | (Heartbeat.faults(beat.report()) << 1)
    };
  }

  private static Relayed fromRow(long[] row) {
    var from = new MemberId(row[0]);
    int age = Math.clamp(row[2], 0, Integer.MAX_VALUE);
    var control =
        Optional.of(new Heartbeat.Control("", row[8], row[9], row[7] == 2))
            .filter(_ -> row[7] != 0);
    var report = Heartbeat.report(row[10] != 0, (row[11] & 1) != 0, (int) (row[11] >> 1));
    return new Relayed(
        new Heartbeat(from, row[3] - age, row[5], row[6] == 0, row[4], control, report), age);
  }

  long id() {
    return id;
  }

  private int size() {
    return columns[0].length;
  }

  /** Encodes the base's id, the number of rows, and each column's origin and changes. */
  ByteBuffer changesFrom(HeartbeatTable base) {
    var out = new ByteArrayOutputStream();
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(base.id).array());
    ColumnCodec.writeNumber(out, size());
    for (int column = 0; column < COLUMNS; column++) {
      ColumnCodec.writeNumber(out, origin[column]);
      ColumnCodec.writeChanges(out, Arrays.copyOf(base.columns[column], size()), columns[column]);
    }
    return ByteBuffer.wrap(out.toByteArray());
  }

  /** Decodes {@link #changesFrom}. Returns empty if that is malformed, or from another base. */
  Optional<HeartbeatTable> apply(ByteBuffer changes) {
    var in = changes.duplicate();
    try {
      if (!in.hasRemaining() || in.getLong() != id) {
        return Optional.empty();
      }
      // A new row takes at least a byte, which bounds the allocation.
      int rows = Math.clamp(ColumnCodec.readNumber(in), 0, size() + in.remaining());
      var from = new long[COLUMNS];
      var cells = new long[COLUMNS][];
      for (int column = 0; column < COLUMNS; column++) {
        from[column] = ColumnCodec.readNumber(in);
        cells[column] = ColumnCodec.readChanges(in, columns[column], rows);
      }
      Arrays.stream(cells[0]).forEach(member -> new MemberId(from[0] + member));
      return Optional.of(new HeartbeatTable(from, cells));
    } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
