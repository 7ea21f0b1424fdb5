package io.sampo.storage.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/**
 * The WAL's settings, which {@code reference.conf} documents.
 *
 * @param folder holds the segments and, in a subfolder, their index
 * @param fsync when a write is acknowledged
 * @param fsyncInterval the interval for {@link Fsync#INTERVAL}
 * @param segmentBytes size at which a new segment starts
 * @param bufferBytes size of the write buffer
 * @param groupBytes size at which a commit group stops accepting requests
 * @param maxWriteBytes maximum size of an atomic write
 * @param queueLength capacity of the request queue; further callers block
 * @param reserveBytes disk space that events must not use, beyond the floor of the disk budget
 * @param historyBytes minimum size of deleted events to retain, if the disk has room
 * @param reclaimLag number of recent segments that are exempt from compaction
 * @param replayThreads maximum concurrent replays
 */
public record JournalSettings(
    Path folder,
    Fsync fsync,
    Duration fsyncInterval,
    long segmentBytes,
    int bufferBytes,
    long groupBytes,
    int maxWriteBytes,
    int queueLength,
    long reserveBytes,
    long historyBytes,
    int reclaimLag,
    int replayThreads) {

  /** The durability that a write has when it is acknowledged. */
  public enum Fsync {
    /** A write is acknowledged after its fsync, so it survives a machine crash. */
    ALWAYS,
    /**
     * A write is acknowledged once the OS has it, and is fsynced within the configured interval.
     */
    INTERVAL,
    /**
     * A write is acknowledged without an fsync. It survives a process crash but not a power loss.
     */
    NEVER
  }

  public JournalSettings {
    within("fsync-interval", fsyncInterval.toMillis(), 1, Duration.ofHours(1).toMillis());
    within("segment-bytes", segmentBytes, 4096, 1L << 30);
    within("buffer-bytes", bufferBytes, 4096, 1L << 28);
    within("group-bytes", groupBytes, 1, 1L << 30);
    // A full segment plus one write must stay below 2^31 bytes, as offsets are ints.
    within("max-write-bytes", maxWriteBytes, bufferBytes, 1L << 29);
    within("queue-length", queueLength, 1, 1 << 20);
    within("reserve-bytes", reserveBytes, 0, 1L << 40);
    within("history-bytes", historyBytes, 0, 1L << 50);
    within("reclaim-lag", reclaimLag, 1, 1 << 20);
    within("replay-threads", replayThreads, 1, 64);
  }

  /** Reads the configuration that Pekko hands to a journal. */
  static JournalSettings read(Config config) {
    return new JournalSettings(
        Path.of(config.getString("dir")),
        readFsync(config),
        config.getDuration("fsync-interval"),
        config.getMemorySize("segment-bytes").toBytes(),
        Math.toIntExact(config.getMemorySize("buffer-bytes").toBytes()),
        config.getMemorySize("group-bytes").toBytes(),
        Math.toIntExact(config.getMemorySize("max-write-bytes").toBytes()),
        config.getInt("queue-length"),
        config.getMemorySize("reserve-bytes").toBytes(),
        config.getMemorySize("history-bytes").toBytes(),
        config.getInt("reclaim-lag"),
        config.getInt("replay-threads"));
  }

  private static Fsync readFsync(Config config) {
    String value = config.getString("fsync");
    for (var fsync : Fsync.values()) {
      if (fsync.name().toLowerCase(Locale.ROOT).equals(value)) {
        return fsync;
      }
    }
    throw new ConfigException.BadValue(
        config.getValue("fsync").origin(), "fsync", "one of always, interval, never: " + value);
  }

  private static void within(String key, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          "%s has to be between %d and %d, not %d".formatted(key, least, most, value));
    }
  }
}
