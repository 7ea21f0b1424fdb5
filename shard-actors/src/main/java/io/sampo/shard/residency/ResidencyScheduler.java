package io.sampo.shard.residency;

import io.sampo.shard.model.ReplicaId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which replicas open next, and which close to make room or because they are idle. It has
 * no side effects. Only the replica manager's thread may use it.
 */
public final class ResidencyScheduler {
  /** Replicas that open at once. The others queue, where requests can overtake background work. */
  static final int MAX_OPENING = 32;

  /**
   * One outdated replica may always be opening, so that a busy peer catches up too. Further ones
   * open only while fewer others do, which leaves the CPUs to requests.
   */
  static final int MAX_OPENING_FOR_OUTDATED = 4;

  /** Replicas that close at once, so that their flushes leave room for those of the others. */
  private static final int MAX_CLOSING = 32;

  /**
   * The idle time while indexes are about to be spilled, which would cost more than a reopening.
   */
  static final Duration IDLE_UNDER_PRESSURE = Duration.ofSeconds(10);

  /**
   * A larger replica has a graph by default and takes longer to open, so it must be idle for
   * longer.
   */
  static final long LARGE_BYTES = 10L << 20;

  static final int LARGE_IDLE_FACTOR = 10;

  /**
   * Closing starts when all but this fraction of the limit is open, so that requests need not wait.
   */
  private static final int HEADROOM_DIVISOR = 8;

  private final ResidencySettings settings;
  private final Usage usage;
  private final SequencedSet<ReplicaId> urgent = new LinkedHashSet<>();
  private final SequencedSet<ReplicaId> background = new LinkedHashSet<>();
  private final SequencedSet<ReplicaId> outdated = new LinkedHashSet<>();

  /** The replicas that hold files, including the opening and the closing ones. */
  private final Set<ReplicaId> resident = new HashSet<>();

  private final Set<ReplicaId> opening = new HashSet<>();
  private final Set<ReplicaId> closing = new HashSet<>();

  /** The replicas that could not close. They are not tried again before the next tick. */
  private final Set<ReplicaId> skipped = new HashSet<>();

  /** The replicas that were idle at the last tick and have not been selected yet. */
  private final Queue<ReplicaId> idle = new ArrayDeque<>();

  private long idleNanos = Long.MAX_VALUE;
  private boolean takesNewest;
  private @Nullable ReplicaId lastOutdated;

  /** Describes the open replicas. */
  public interface Usage {
    /** Returns the time since the replica's last request. */
    long unusedNanos(ReplicaId id);

    /** Returns true if the replica has no lease and no background work. */
    boolean mayClose(ReplicaId id);

    /** Returns true if the replica's settings keep files in RAM. */
    boolean isPinned(ReplicaId id);

    /** Returns the size of the replica's points. */
    long bytes(ReplicaId id);
  }

  public ResidencyScheduler(ResidencySettings settings, Usage usage) {
    this.settings = settings;
    this.usage = usage;
  }

  /** Returns how often {@link #tick} must be called. */
  public Duration period() {
    long millis = settings.idle().isZero() ? Long.MAX_VALUE : settings.idle().toMillis() / 4;
    return Duration.ofMillis(Math.clamp(millis, 50, IDLE_UNDER_PRESSURE.toMillis() / 2));
  }

  /** Queues a replica for opening, or moves it ahead if a request now waits for it. */
  public void enqueue(ReplicaId id, boolean isUrgent) {
    outdated.remove(id);
    if (isUrgent) {
      background.remove(id);
      urgent.add(id);
    } else if (!urgent.contains(id)) {
      background.add(id);
    }
  }

  /** Queues a closed replica that only has to catch up with the catalog. */
  public void enqueueOutdated(ReplicaId id) {
    outdated.add(id);
  }

  /** Returns the next replica to open, if there is room or no closing replica will make any. */
  public Optional<ReplicaId> admit() {
    if (opening.size() >= MAX_OPENING
        || (resident.size() >= settings.maxOpen() && !closing.isEmpty())) {
      return Optional.empty();
    }
    var demanded = urgent.isEmpty() ? background : urgent;
    ReplicaId id;
    if (!outdated.isEmpty()
        && (!opening.contains(lastOutdated)
            || (demanded.isEmpty() && opening.size() < MAX_OPENING_FOR_OUTDATED))) {
      id = outdated.removeFirst();
      lastOutdated = id;
    } else if (demanded.isEmpty()) {
      return Optional.empty();
    } else {
      // Taking from both ends keeps a read of all tenants from holding up each later request.
      takesNewest = !takesNewest && !urgent.isEmpty();
      id = takesNewest ? demanded.removeLast() : demanded.removeFirst();
    }
    opens(id);
    return Optional.of(id);
  }

  /** Counts a replica that opens without queueing. */
  public void opens(ReplicaId id) {
    resident.add(id);
    opening.add(id);
  }

  /** Notes that a replica has replayed its WAL. */
  public void started(ReplicaId id) {
    opening.remove(id);
  }

  /** Notes that a selected replica stays open. */
  public void kept(ReplicaId id) {
    if (closing.remove(id)) {
      skipped.add(id);
    }
  }

  /** Forgets a replica that holds no files, and need not be opened. */
  public void remove(ReplicaId id) {
    List.of(urgent, background, outdated, resident, opening, closing, skipped)
        .forEach(set -> set.remove(id));
  }

  /** Finds the replicas that have become idle. */
  public void tick(boolean isUnderPressure) {
    long configured = settings.idle().isZero() ? Long.MAX_VALUE : settings.idle().toNanos();
    idleNanos = isUnderPressure ? Math.min(configured, IDLE_UNDER_PRESSURE.toNanos()) : configured;
    skipped.clear();
    idle.clear();
    resident.stream()
        .filter(id -> isIdle(id) && !usage.isPinned(id) && (isUnderPressure || !waitsLonger(id)))
        .forEach(idle::add);
  }

  private boolean waitsLonger(ReplicaId id) {
    return usage.bytes(id) > LARGE_BYTES && usage.unusedNanos(id) / LARGE_IDLE_FACTOR < idleNanos;
  }

  private boolean isIdle(ReplicaId id) {
    return usage.unusedNanos(id) >= idleNanos;
  }

  /**
   * Selects the replicas to close now: the idle ones, then the least recently used beyond the
   * limit.
   */
  public List<ReplicaId> evict() {
    var selected = new ArrayList<ReplicaId>();
    while (closing.size() < MAX_CLOSING && !idle.isEmpty()) {
      var id = idle.remove();
      if (isCandidate(id) && isIdle(id) && usage.mayClose(id)) {
        closing.add(id);
        selected.add(id);
      }
    }
    int headroom = settings.maxOpen() / HEADROOM_DIVISOR;
    int queued = Math.min(urgent.size() + background.size(), MAX_OPENING);
    int excess = resident.size() - closing.size() + queued - (settings.maxOpen() - headroom);
    // Selecting sorts all open replicas, so it takes a batch, once half of the last has closed.
    if (excess > 0 && closing.size() <= MAX_CLOSING / 2) {
      var batch = leastRecentlyUsed(Math.min(excess + headroom / 2, MAX_CLOSING - closing.size()));
      closing.addAll(batch);
      selected.addAll(batch);
    }
    return selected;
  }

  private List<ReplicaId> leastRecentlyUsed(int count) {
    return resident.stream()
        .filter(this::isCandidate)
        .map(id -> Map.entry(id, usage.unusedNanos(id)))
        .sorted(Map.Entry.<ReplicaId, Long>comparingByValue().reversed())
        .map(Map.Entry::getKey)
        .filter(usage::mayClose)
        .limit(count)
        .toList();
  }

  private boolean isCandidate(ReplicaId id) {
    return resident.contains(id)
        && !opening.contains(id)
        && !closing.contains(id)
        && !skipped.contains(id);
  }
}
