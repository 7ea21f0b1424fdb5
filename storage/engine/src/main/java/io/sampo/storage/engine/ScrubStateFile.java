package io.sampo.storage.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the schedule of the {@link Scrubber}. No method fails, since without the file the passes
 * only start over. Numbers are big-endian.
 *
 * <pre>
 *  0  CRC32C of all that follows
 *  4  time of writing, in epoch milliseconds
 * 12  per target, 8 bytes each: key, milliseconds until it is due, place
 * </pre>
 *
 * The file holds delays instead of dates, and the clock only tells how long the node was down. So a
 * wrong clock may bring a pass forward, but cannot postpone it.
 */
record ScrubStateFile(Disk disk, Path storage, InstantSource clock) {
  static final String NAME = "scrub";

  private static final Logger LOG = LoggerFactory.getLogger(ScrubStateFile.class);
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;
  private static final int TARGET_BYTES = 3 * Long.BYTES;

  /** When a target's pass is due, which is negative if it is overdue, and where it continues. */
  record Progress(Duration dueIn, long place) {}

  /** Returns the key of a target, which stays the same if the storage folder moves. */
  long keyOf(Path folder) {
    var name = storage.toAbsolutePath().relativize(folder.toAbsolutePath()).toString();
    return UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getLeastSignificantBits();
  }

  Map<Long, Progress> read() {
    try {
      return disk.exists(path()) ? decode(ByteBuffer.wrap(disk.read(path()))) : Map.of();
    } catch (StorageException e) {
      LOG.warn("The scrub starts over: {}", e.getMessage());
      return Map.of();
    }
  }

  private Map<Long, Progress> decode(ByteBuffer in) {
    if (in.limit() % TARGET_BYTES != HEADER_BYTES || in.getInt() != checksum(in)) {
      LOG.warn("The scrub starts over: {} is damaged", path());
      return Map.of();
    }
    long downMillis =
        Math.clamp(clock.millis() - in.getLong(), 0, Scrubber.PASS_INTERVAL.toMillis());
    var targets = new HashMap<Long, Progress>();
    while (in.hasRemaining()) {
      targets.put(
          in.getLong(), new Progress(Duration.ofMillis(in.getLong() - downMillis), in.getLong()));
    }
    return targets;
  }

  void write(Map<Long, Progress> targets) {
    var out = ByteBuffer.allocate(HEADER_BYTES + targets.size() * TARGET_BYTES);
    out.putInt(0).putLong(clock.millis());
    targets.forEach((key, progress) ->
        out.putLong(key).putLong(progress.dueIn.toMillis()).putLong(progress.place));
    try {
      disk.replace(path(), out.putInt(0, checksum(out)).array());
    } catch (StorageException e) {
      LOG.debug("Cannot store the progress of the scrub: {}", e.getMessage());
    }
  }

  private static int checksum(ByteBuffer file) {
    return Crc32c.of(file.slice(Integer.BYTES, file.limit() - Integer.BYTES));
  }

  private Path path() {
    return storage.resolve(NAME);
  }
}
