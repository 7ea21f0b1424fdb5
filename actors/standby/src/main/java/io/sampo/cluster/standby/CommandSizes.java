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
  /**
   * The most bytes of commands that go into one entry of the Raft log. The remaining quarter is for
   * the command that wraps them.
   */
  private static final int MAX_PACKED_BYTES = RaftGroup.MAX_OPERATION_BYTES * 3 / 4;

  /**
   * The longest cursor that is committed, however well it compresses. It leaves room for the link,
   * which the same command carries.
   */
  private static final int MAX_CURSOR_CHARS = 512 << 10;

  private CommandSizes() {}

  /**
   * Splits commands into parts that each fit an entry of the Raft log, even without compression.
   */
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
   * Returns the cursor, or {@code null} if it is too large to commit. A cursor grows with the
   * shards and their writers. Leaving it out is safe, because a follower that starts without one
   * compares all points.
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
