package io.sampo.storage.model;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A running step of a request, which records into the request's {@link Profile}. The default
 * methods record nothing. Thread-safe.
 */
public interface ProfileStep {
  /** The step of work that no client requested, or that exceeds the size of a profile. */
  ProfileStep NONE = new ProfileStep() {};

  /** From this duration, another peer returns its steps at any level. */
  long DETAIL_NANOS = 10_000_000;

  /** How much is recorded. The order is part of the wire format. */
  enum Level {
    /** Stages and shards. Segments and the steps of other peers only if they took long. */
    BASIC,
    /** All that is known without extra work. */
    DETAILED,
    /** Also the actual rows, which have to be counted. */
    EXPLAINED
  }

  default boolean isRecorded() {
    return false;
  }

  default Level level() {
    return Level.BASIC;
  }

  /** Returns true if the parts of this step should be reported, given its duration so far. */
  default boolean wantsDetails() {
    return false;
  }

  /** Starts a step below this one. */
  default ProfileStep begin(String name) {
    return NONE;
  }

  /** Adds a finished step below this one. The times are those of {@code System.nanoTime}. */
  default ProfileStep add(String name, long startNanos, long endNanos) {
    return NONE;
  }

  /** Sets a detail to a {@code Long}, a {@code Boolean} or a name. Never pass a client's data. */
  default ProfileStep put(ProfileDetail detail, Object value) {
    return this;
  }

  default ProfileStep set(ProfileDetail detail, long value) {
    return isRecorded() ? put(detail, value) : this;
  }

  /** Records that the step has waited for a thread until now. */
  default void dequeue() {}

  /** Adds a pause, in which other reads had their turns, to the step's wait for a thread. */
  default void addWait(long nanos) {}

  /** Ends the step. Of a failure it records only the type, since messages quote clients' data. */
  default void end(@Nullable Throwable failure) {}

  /** Returns a stage that ends this step before it completes like {@code work}. */
  default <T> CompletionStage<T> endAfter(CompletionStage<T> work) {
    return isRecorded() ? work.whenComplete((_, failure) -> end(failure)) : work;
  }

  /** Like {@link #endAfter} and {@code thenApply}, but with one future, for the hot path. */
  default <T, R> CompletionStage<R> endThen(CompletionStage<T> work, Function<T, R> next) {
    return work.handle((result, failure) -> {
      end(failure);
      if (failure != null) {
        throw failure instanceof CompletionException wrapped
            ? wrapped
            : new CompletionException(failure);
      }
      return next.apply(result);
    });
  }

  /** Adds what another peer recorded while this finished step waited for it. */
  default void attach(Profile remote) {}

  /** Adds a source of advice, which is called only if the profile is read. */
  default void advise(Supplier<List<Profile.Advice>> source) {}
}
