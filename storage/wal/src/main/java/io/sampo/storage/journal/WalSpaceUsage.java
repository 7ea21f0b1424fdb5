package io.sampo.storage.journal;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tracks the bytes of live events and of history per WAL segment. History consists of deleted
 * events that are retained for replica catch-up. Commit loop only.
 */
final class WalSpaceUsage {
  private final Map<Integer, Long> live = new HashMap<>();

  /**
   * Bytes of truncated events that are retained for catch-up, by WAL segment and then by replica.
   */
  private final NavigableMap<Integer, Map<Integer, Part>> history = new TreeMap<>();

  private final Map<Integer, Long> historyOf = new HashMap<>();
  private long historyBytes;

  /**
   * The truncated events of one replica that a WAL segment still holds for catch-up: their total
   * size and last sequence number.
   */
  private record Part(long bytes, long last) {}

  void clear() {
    live.clear();
    history.clear();
    historyOf.clear();
    historyBytes = 0;
  }

  void addLive(RecordLocation at) {
    add(live, at.segment(), at.length());
  }

  void removeLive(RecordLocation at) {
    add(live, at.segment(), -at.length());
  }

  void addHistory(int pidNumber, long sequenceNumber, RecordLocation at) {
    history
        .computeIfAbsent(at.segment(), _ -> new HashMap<>())
        .merge(
            pidNumber,
            new Part(at.length(), sequenceNumber),
            (now, more) -> new Part(now.bytes + more.bytes, Math.max(now.last, sequenceNumber)));
    add(historyOf, at.segment(), at.length());
    historyBytes += at.length();
  }

  void removeHistory(int pidNumber, RecordLocation at) {
    var parts = history.get(at.segment());
    if (parts == null) {
      return;
    }
    parts.computeIfPresent(
        pidNumber,
        (_, now) -> now.bytes == at.length() ? null : new Part(now.bytes - at.length(), now.last));
    if (parts.isEmpty()) {
      history.remove(at.segment());
    }
    add(historyOf, at.segment(), -at.length());
    historyBytes -= at.length();
  }

  private static void add(Map<Integer, Long> bytes, int segment, long more) {
    bytes.merge(segment, more, (now, change) -> now + change == 0 ? null : now + change);
  }

  /** Returns the bytes of live events in a segment. */
  long live(int segment) {
    return live.getOrDefault(segment, 0L);
  }

  /** Returns the segments that hold live events. */
  Iterable<Integer> liveSegments() {
    return live.keySet();
  }

  /** Returns the bytes of deleted events that a WAL segment retains for replica catch-up. */
  long history(int segment) {
    return historyOf.getOrDefault(segment, 0L);
  }

  /** Returns the bytes of deleted events that the whole WAL retains for replica catch-up. */
  long historyBytes() {
    return historyBytes;
  }

  /** Returns the WAL segments that retain deleted events for replica catch-up, oldest first. */
  Iterable<Integer> historySegments() {
    return history.keySet();
  }

  /** Returns the oldest WAL segment that retains deleted events, or 0 if there is none. */
  int oldestHistory() {
    return history.isEmpty() ? 0 : history.firstKey();
  }

  /** Returns a replica's last truncated event that a segment holds for catch-up, or 0. */
  long lastOf(int segment, int pidNumber) {
    var part = history.getOrDefault(segment, Map.of()).get(pidNumber);
    return part == null ? 0 : part.last;
  }
}
