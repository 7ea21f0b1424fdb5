package io.sampo.node.cli.load;

import io.sampo.node.cli.rows.JsonValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds a row back until the last one with its id has come, so that they are compared with the
 * stored point together. Alone, each would differ from what the other has written. Beyond the
 * limits, rows pass one by one, which only costs needless writes. Ids are kept as {@linkplain
 * RepeatCounter#hash hashes}, whose collision only delays a row.
 */
final class RepeatedRows {
  /** The most repeated ids, which take about 20 MB. */
  private static final int MAX_IDS = 1 << 18;

  /** The most bytes of JSON in the rows that are held back. */
  private static final long MAX_HELD_BYTES = 8 << 20;

  private final SeenIds seen;
  private final Map<Long, Long> lastPositions = new HashMap<>();
  private final Map<Long, List<LoadPoint>> held = new LinkedHashMap<>();
  private long heldBytes;

  RepeatedRows(long rows) {
    seen = new SeenIds(rows);
  }

  /** Notes a row's id. Call it for all rows, in order, before the first {@link #release}. */
  void note(long id, long position) {
    if (seen.add(id) && (lastPositions.size() < MAX_IDS || lastPositions.containsKey(id))) {
      lastPositions.put(id, position);
    }
  }

  /** Returns the rows with this one's id that may now be written: all so far, or none. */
  List<LoadPoint> release(LoadPoint row, long position) {
    long id = RepeatCounter.hash(row.id(), row.shardKey());
    var last = lastPositions.get(id);
    if (last == null) {
      return List.of(row);
    }
    var rows = held.computeIfAbsent(id, _ -> new ArrayList<>());
    rows.add(row);
    heldBytes += estimateBytes(List.of(row));
    if (position < last && heldBytes <= MAX_HELD_BYTES) {
      return List.of();
    }
    held.remove(id);
    heldBytes -= estimateBytes(rows);
    return rows;
  }

  /** Returns the rows that are still held, by id. Their last row was bad, or was not reached. */
  List<List<LoadPoint>> releaseAll() {
    var all = List.copyOf(held.values());
    held.clear();
    heldBytes = 0;
    return all;
  }

  static long estimateBytes(List<LoadPoint> rows) {
    return rows.stream().mapToLong(row -> JsonValues.estimateBytes(row.json())).sum();
  }
}
