package io.sampo.storage.memory;

import io.sampo.runtime.Backoff;
import io.sampo.storage.memory.MappedPart.Mode;
import io.sampo.storage.memory.PageCachePlanner.Demand;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one segment's files in the {@link PageCache}. Any thread may call the public
 * methods; the others belong to its review. It refers to no mapping, and so keeps none alive.
 */
public final class CachedFiles {
  /** The number of searches after which {@link Mode#ON_DEMAND} parts are loaded. */
  static final int BUSY_SEARCHES = 128;

  /** How long after its last search a segment counts as searched. */
  static final Duration SEARCHED_TIME = Duration.ofMinutes(10);

  /** The pause before the second reload of a part that the kernel evicts. It doubles each time. */
  static final Duration RELOAD_DELAY = Duration.ofSeconds(15);

  private static final Duration MAX_RELOAD_DELAY = Duration.ofMinutes(16);

  private enum Action {
    PIN,
    LOAD,
    READ_AHEAD,
    COOL
  }

  private record Range(long address, long bytes) {
    static Range of(MemorySegment memory) {
      return new Range(memory.address(), memory.byteSize());
    }
  }

  /** What was done with a part, and what is to be done. */
  private static final class Placement {
    private @Nullable Action applied;
    private Action wanted = Action.READ_AHEAD;
    private long evictedNanos;
    private long pauseNanos;
    private long nextPauseNanos;

    void noteEviction(long nowNanos) {
      boolean isRepeated = nowNanos - evictedNanos < 2 * MAX_RELOAD_DELAY.toNanos();
      pauseNanos = isRepeated ? nextPauseNanos : 0;
      nextPauseNanos = Backoff.next(pauseNanos, RELOAD_DELAY.toNanos(), MAX_RELOAD_DELAY.toNanos());
      evictedNanos = nowNanos;
      applied = null;
    }

    boolean isPaused(long nowNanos) {
      return pauseNanos > 0 && nowNanos - evictedNanos < pauseNanos;
    }
  }

  private final LongAdder newSearches = new LongAdder();
  private final AtomicInteger version = new AtomicInteger();
  private volatile CacheLevel level = CacheLevel.ALL;
  private volatile List<Range> dropped = List.of();
  private volatile boolean hasColdParts;
  private volatile long searches;

  private Map<Range, Placement> placements = Map.of();
  private long searchedNanos;
  private boolean isInUse;
  private long placedInlineBytes;

  public CacheLevel level() {
    return level;
  }

  /** Returns a number that changes whenever the result of {@link #holds} is known to change. */
  public int version() {
    return version.get();
  }

  /** Returns true if there is no room for the part in which this memory starts. */
  public boolean drops(MemorySegment memory) {
    long address = memory.address();
    return dropped.stream().anyMatch(r -> address >= r.address && address - r.address < r.bytes);
  }

  /** Returns true if a search can rely on this memory being cached. Makes several system calls. */
  public boolean holds(MemorySegment memory) {
    return !drops(memory) && MappedFilePrefetcher.areCached(memory);
  }

  public void countSearch() {
    newSearches.increment();
  }

  /** Returns the number of searches since the last long pause. */
  public long searches() {
    return searches + newSearches.sum();
  }

  public boolean isSearched() {
    return searches() > 0;
  }

  /** Returns true if some parts lack the kernel's read-ahead, so that scans need their own. */
  public boolean hasColdParts() {
    return hasColdParts;
  }

  Demand demand(List<MappedPart> parts, long inlineBytes, long nowNanos) {
    long count = newSearches.sumThenReset();
    long before = searches;
    isInUse = count > 0;
    if (isInUse) {
      searches = before + count;
      searchedNanos = nowNanos;
    } else if (nowNanos - searchedNanos > SEARCHED_TIME.toNanos()) {
      searches = 0;
    }
    long requiredBytes = 0;
    var bytes = new EnumMap<CacheLevel, Long>(CacheLevel.class);
    for (var part : parts) {
      // Locked pages have left the page cache's room already.
      if (part.mode() == Mode.CACHED) {
        requiredBytes += part.memory().byteSize();
      } else if (part.mode() != Mode.PINNED && !isCold(part)) {
        bytes.merge(part.level(), part.memory().byteSize(), Long::sum);
      }
    }
    // The copies claim their room before they exist, and give it up when they are not wanted.
    bytes.compute(CacheLevel.INLINE, (_, _) -> inlineBytes > 0 ? inlineBytes : null);
    return new Demand(requiredBytes, bytes, searches > 0, level);
  }

  /** Returns true if other copies are wanted than at the last call. */
  boolean changeInlineBytes(long bytes) {
    long before = placedInlineBytes;
    placedInlineBytes = bytes;
    return bytes != before;
  }

  private boolean isCold(MappedPart part) {
    return part.mode() == Mode.COLD || (part.mode() == Mode.ON_DEMAND && searches < BUSY_SEARCHES);
  }

  /**
   * Moves to a level, and releases what it leaves out. Reads nothing.
   *
   * @param isRoomy true if memory is so plentiful that a reload cannot evict anything
   */
  void limit(List<MappedPart> parts, CacheLevel planned, boolean isRoomy, long nowNanos) {
    var next = new HashMap<Range, Placement>();
    var left = new ArrayList<Range>();
    for (var part : parts) {
      var range = Range.of(part.memory());
      if (part.mode() != Mode.COUNTED) {
        var placement = placements.getOrDefault(range, new Placement());
        place(part, placement, action(part, planned), isRoomy, nowNanos);
        next.put(range, placement);
        if (placement.wanted == Action.COOL && !isCold(part)) {
          left.add(range);
        }
      }
    }
    placements = next;
    hasColdParts = next.values().stream().anyMatch(one -> one.applied == Action.COOL);
    level = planned;
    if (!left.equals(dropped)) {
      dropped = List.copyOf(left);
      version.incrementAndGet();
    }
  }

  private Action action(MappedPart part, CacheLevel planned) {
    if (isCold(part) || part.isDroppedAt(planned)) {
      return Action.COOL;
    }
    return switch (part.mode()) {
      case PINNED -> Action.PIN;
      case CACHED, AUTO, ON_DEMAND -> Action.LOAD;
      case READ_AHEAD, COLD, COUNTED -> Action.READ_AHEAD;
    };
  }

  private void place(
      MappedPart part, Placement placement, Action action, boolean isRoomy, long nowNanos) {
    var memory = part.pages();
    if (action == Action.LOAD
        && placement.applied == Action.LOAD
        && isInUse
        && !MappedFilePrefetcher.areCached(memory)) {
      placement.noteEviction(nowNanos);
    }
    boolean isPaused = !isRoomy && part.mode() != Mode.CACHED && placement.isPaused(nowNanos);
    placement.wanted = action == Action.LOAD && isPaused ? Action.COOL : action;
    if (placement.wanted == Action.COOL && placement.applied != Action.COOL) {
      PageCacheControl.cool(memory);
      if (placement.applied == Action.LOAD) {
        PageCacheControl.evictFirst(memory);
      }
      placement.applied = Action.COOL;
    } else if (placement.wanted == Action.READ_AHEAD && placement.applied != Action.READ_AHEAD) {
      PageCacheControl.reset(memory);
      placement.applied = Action.READ_AHEAD;
    }
  }

  /** Loads the missing parts of one level. Blocks. */
  void load(List<MappedPart> parts, CacheLevel only, BooleanSupplier cancelled) {
    for (var part : parts) {
      var placement = part.level() == only ? placements.get(Range.of(part.memory())) : null;
      if (placement != null && placement.applied != placement.wanted) {
        var memory = part.pages();
        PageCacheControl.reset(memory);
        if (placement.wanted == Action.PIN) {
          PageCacheControl.pin(memory, cancelled);
        } else {
          PageCacheControl.warm(memory, cancelled);
        }
        placement.applied = placement.wanted;
        version.incrementAndGet();
      }
    }
  }
}
