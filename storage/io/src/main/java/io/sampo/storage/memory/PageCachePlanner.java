package io.sampo.storage.memory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Divides the page cache among segments. Pure. */
final class PageCachePlanner {
  /** A segment rises to a level only if this share of the room stays free, so levels are stable. */
  private static final double HEADROOM = 0.05;

  /** The same for {@link CacheLevel#INLINE}, which is for memory that nothing else needs. */
  private static final double INLINE_HEADROOM = 0.25;

  /**
   * What a segment asks for.
   *
   * @param requiredBytes what its settings keep in the page cache at any level
   * @param bytes what each level adds
   * @param isSearched true if clients have searched it recently
   * @param level its level so far
   */
  record Demand(
      long requiredBytes, Map<CacheLevel, Long> bytes, boolean isSearched, CacheLevel level) {
    long totalBytes() {
      return requiredBytes + bytes.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private final List<Demand> demands;
  private final List<CacheLevel> levels;
  private long leftBytes;

  private PageCachePlanner(List<Demand> demands, long roomBytes) {
    this.demands = demands;
    levels = new ArrayList<>(Collections.nCopies(demands.size(), CacheLevel.NONE));
    leftBytes = roomBytes - demands.stream().mapToLong(Demand::requiredBytes).sum();
  }

  /**
   * Returns the level of each segment. Searched segments are served before the others, and each
   * group rises one level at a time.
   */
  static List<CacheLevel> plan(List<Demand> demands, long roomBytes) {
    var planner = new PageCachePlanner(demands, roomBytes);
    for (boolean isSearched : List.of(true, false)) {
      for (var level : EnumSet.range(CacheLevel.CODES, CacheLevel.ALL)) {
        planner.raise(level, demand -> demand.isSearched() == isSearched, HEADROOM * roomBytes);
      }
    }
    if (planner.levels.stream().allMatch(level -> level == CacheLevel.ALL)) {
      planner.raise(
          CacheLevel.INLINE,
          demand -> demand.bytes().containsKey(CacheLevel.INLINE),
          INLINE_HEADROOM * roomBytes);
    }
    return planner.levels;
  }

  /** Raises those first that had the level, and the others only with room to spare. */
  private void raise(CacheLevel level, Predicate<Demand> isChosen, double spareBytes) {
    var below = Collections.max(EnumSet.complementOf(EnumSet.range(level, CacheLevel.INLINE)));
    for (boolean hadLevel : List.of(true, false)) {
      for (int i = 0; i < demands.size(); i++) {
        var demand = demands.get(i);
        long bytes = demand.bytes().getOrDefault(level, 0L);
        if (isChosen.test(demand)
            && demand.level().includes(level) == hadLevel
            && levels.get(i) == below
            && (bytes == 0 || bytes <= leftBytes - (hadLevel ? 0 : (long) spareBytes))) {
          leftBytes -= bytes;
          levels.set(i, level);
        }
      }
    }
  }
}
