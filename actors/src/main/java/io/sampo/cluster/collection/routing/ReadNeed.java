package io.sampo.cluster.collection.routing;

import io.sampo.storage.model.ReadOptions.Consistency;
import org.jspecify.annotations.Nullable;

/**
 * The replica responses that a read consistency level requires.
 *
 * @param answers the number of responses to wait for
 * @param majority true if a majority of the responses must match; false if all must
 */
public record ReadNeed(int answers, boolean majority) {
  /** The default: a single response. */
  public static final ReadNeed ONE = new ReadNeed(1, false);

  /**
   * Returns the requirement for a consistency level; {@code replicas} counts replicas in any state.
   */
  public static ReadNeed of(@Nullable Consistency consistency, int replicas) {
    return switch (consistency) {
      case null -> ONE;
      case Consistency.Factor(var factor) ->
          new ReadNeed(Math.clamp(factor, 1, Math.max(1, replicas)), false);
      case Consistency.Level(var name) ->
          switch (name) {
            case MAJORITY -> new ReadNeed(replicas, true);
            case QUORUM -> new ReadNeed(replicas / 2 + 1, false);
            case ALL -> new ReadNeed(replicas, false);
          };
    };
  }

  /** Returns how many of {@code came} responses must match. */
  public int threshold(int came) {
    return majority ? came / 2 + 1 : came;
  }
}
