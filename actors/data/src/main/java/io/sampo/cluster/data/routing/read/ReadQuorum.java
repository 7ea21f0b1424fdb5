package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.api.points.ReadOptions.Consistency;
import org.jspecify.annotations.Nullable;

/**
 * The replica responses that a read consistency level requires.
 *
 * @param responses the number of responses to wait for
 * @param majority true if a count is the median of the responses; false if it is the lowest
 */
public record ReadQuorum(int responses, boolean majority) {
  /** The default: a single response. */
  public static final ReadQuorum ONE = new ReadQuorum(1, false);

  /** Returns the responses needed for a consistency level, out of all {@code replicas}. */
  public static ReadQuorum of(@Nullable Consistency consistency, int replicas) {
    return switch (consistency) {
      case null -> ONE;
      case Consistency.Factor(var factor) ->
          new ReadQuorum(Math.clamp(factor, 1, Math.max(1, replicas)), false);
      case Consistency.Level(var name) ->
          switch (name) {
            case MAJORITY -> new ReadQuorum(replicas, true);
            case QUORUM -> new ReadQuorum(replicas / 2 + 1, false);
            case ALL -> new ReadQuorum(replicas, false);
          };
    };
  }
}
