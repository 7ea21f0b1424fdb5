package io.sampo.cluster.backup.archive;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.runtime.ClusterClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the clock did while a chain was written. The component names are part of its descriptor.
 *
 * <p>Dates never decrease within a chain, so a step back ends it, and the next one begins a new
 * <i>era</i>. Chains of two eras can have the same moment. The earlier era then restores it, so
 * that a moment keeps the meaning that it had. The exception is a <i>misdated</i> moment: one that
 * followed a step forward which the step back has undone, so that the clock was wrong at the time.
 *
 * @param era orders the chains of a collection before their dates do
 * @param behindMillis the last moment of earlier eras that is not misdated
 * @param skips the intervals that the clock has jumped over, or during which the chain had no
 *     writer, oldest first
 * @param misdatedMillis the moment after which all moments of this chain are misdated
 * @param idle how far beyond its last chunk the chain was shown to a client as complete
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record Timeline(
    long era,
    long behindMillis,
    List<Skip> skips,
    @Nullable Long misdatedMillis,
    @Nullable Idle idle) {
  static final Timeline FIRST = new Timeline(0, 0, List.of(), null, null);

  /**
   * The largest step of the clock that is not recorded. The clocks of two peers may differ by this
   * much, so such a step only shifts dates.
   */
  static final long MAX_STEP_MILLIS = ClusterClock.MAX_SKEW.toMillis();

  private static final int MAX_PAUSES = 32;
  private static final int MAX_STEPS = 256;

  /** The cause of a skip. Only the moments of a pause can be restored. */
  enum Cause {
    /**
     * The chain had no writer, as during a restart or a takeover. It may later turn out to have
     * been a step.
     */
    PAUSE,
    /** A step forward. */
    STEP,
    /** A step forward that undid the step back with which the era began. */
    CORRECTION
  }

  /** The moments between two dates, which are not included. */
  record Skip(long fromMillis, long toMillis, Cause cause) {}

  /**
   * The chain is complete up to a moment, with no operation after the chunk that has this {@link
   * ChunkName#id}.
   */
  record Idle(int chunk, long completeMillis) {}

  Timeline {
    skips = List.copyOf(skips);
  }

  /** Returns the skips whose moments cannot be restored. */
  List<Skip> steps() {
    return skips.stream().filter(skip -> skip.cause() != Cause.PAUSE).toList();
  }

  /** Returns true if the descriptor has no room for another step, so that the chain must end. */
  boolean isFull() {
    return steps().size() >= MAX_STEPS;
  }

  /**
   * Adds a skip, unless it is too short to record. Beyond {@link #MAX_PAUSES}, the shortest pause
   * is dropped.
   */
  Timeline skipping(long fromMillis, long toMillis, Cause cause) {
    if (toMillis - fromMillis <= MAX_STEP_MILLIS) {
      return this;
    }
    boolean corrects =
        fromMillis < behindMillis - MAX_STEP_MILLIS && behindMillis - MAX_STEP_MILLIS <= toMillis;
    var next = new ArrayList<>(skips);
    next.add(new Skip(fromMillis, toMillis, corrects ? Cause.CORRECTION : cause));
    var pauses = next.stream().filter(skip -> skip.cause() == Cause.PAUSE).toList();
    if (pauses.size() > MAX_PAUSES) {
      pauses.stream()
          .min(Comparator.comparingLong(skip -> skip.toMillis() - skip.fromMillis()))
          .ifPresent(next::remove);
    }
    return new Timeline(era, behindMillis, next, misdatedMillis, idle);
  }

  /**
   * Notes that the clock was set back to a date. If that date lies within a skip, the step back has
   * undone it: the skip was a wrong step forward, and the moments after it are misdated.
   */
  Timeline setBackTo(long millis) {
    var undone =
        skips.stream()
            .filter(skip -> skip.cause() != Cause.CORRECTION)
            .filter(skip -> skip.fromMillis() - MAX_STEP_MILLIS <= millis)
            .filter(skip -> millis < skip.toMillis() - MAX_STEP_MILLIS)
            .reduce((_, later) -> later)
            .orElse(null);
    if (undone == null) {
      return this;
    }
    var next = new ArrayList<>(skips);
    next.set(next.indexOf(undone), new Skip(undone.fromMillis(), undone.toMillis(), Cause.STEP));
    return new Timeline(era, behindMillis, next, undone.fromMillis(), idle);
  }

  Timeline misdatedAfter(long millis) {
    return new Timeline(era, behindMillis, skips, millis, idle);
  }

  Timeline with(Idle listed) {
    return new Timeline(era, behindMillis, skips, misdatedMillis, listed);
  }

  /** Forgets the skips before the first moment that the chain still has. */
  Timeline from(long millis) {
    var kept = skips.stream().filter(skip -> skip.toMillis() > millis).toList();
    return new Timeline(era, behindMillis, kept, misdatedMillis, idle);
  }

  /** Returns the moment up to which a chain with this last chunk is complete. */
  long completeMillis(ChunkName last) {
    return idle != null && idle.chunk() == last.id()
        ? Math.max(idle.completeMillis(), last.completeMillis())
        : last.completeMillis();
  }

  /**
   * Returns the timeline of the next chain, after this one has reached a moment. The era is raised
   * if the clock is now before that moment.
   */
  Timeline next(long reachedMillis, long nowMillis) {
    if (nowMillis >= reachedMillis) {
      return new Timeline(era, behindMillis, List.of(), null, null);
    }
    long firm = Optional.ofNullable(misdatedMillis).orElse(reachedMillis);
    return new Timeline(era + 1, Math.max(behindMillis, firm), List.of(), null, null);
  }
}
