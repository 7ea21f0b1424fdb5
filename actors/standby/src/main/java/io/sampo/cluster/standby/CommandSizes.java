package io.sampo.cluster.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.raft.RaftGroup;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps a standby's commands within the size of a Raft log entry. */
final class CommandSizes {
  /** What fits an entry of the Raft log, beside the other fields of a command. */
  private static final int MAX_PACKED_BYTES = RaftGroup.MAX_OPERATION_BYTES * 3 / 4;

  /** Leaves room for the link in a command. */
  private static final int MAX_CURSOR_CHARS = 512 << 10;

  private CommandSizes() {}

  /** Splits commands into parts that fit a change, even if they cannot be compressed. */
  static List<List<CatalogCommand>> split(List<CatalogCommand> commands) {
    var parts = new ArrayList<List<CatalogCommand>>();
    long bytes = 0;
    for (var command : commands) {
      int size = CatalogCodec.write(command, CatalogCommand.class).length;
      if (parts.isEmpty() || bytes + size > MAX_PACKED_BYTES) {
        parts.add(new ArrayList<>());
        bytes = 0;
      }
      parts.getLast().add(command);
      bytes += size;
    }
    return parts;
  }

  /**
   * Returns a cursor if it is small enough to commit. It grows with the shards and their writers,
   * and a follower that starts without one compares all points.
   */
  static @Nullable String storable(@Nullable String cursor) {
    return cursor == null
            || cursor.length() <= MAX_PACKED_BYTES
            || (cursor.length() <= MAX_CURSOR_CHARS
                && RaftLogEntryCodec.packedBytes(cursor.getBytes(UTF_8)) <= MAX_PACKED_BYTES)
        ? cursor
        : null;
  }
}
