package io.sampo.cluster.control.catalog.model;

import java.util.Objects;
import java.util.UUID;

/**
 * Makes a collection read-only for as long as its link exists.
 *
 * @param source the id of the other cluster's collection, or the collection's own if it is no copy
 *     of any
 * @param since the catalog index at which the role was given; it fences earlier followers
 */
public record StandbyRole(UUID link, UUID source, State state, long since) {
  public enum State {
    /** Receives the source's changes. */
    FOLLOWING,
    /** Was the primary, and waits for the end of a switchover. */
    FENCED,
    /** Was the primary before a promotion, and keeps its points until an operator releases it. */
    DIVERGED,
    /** Keeps its points, although the source is gone or no longer followed. */
    STOPPED
  }

  public StandbyRole {
    Objects.requireNonNull(link);
    Objects.requireNonNull(source);
    Objects.requireNonNull(state);
  }

  /** Returns true if this role only holds a former primary's collection that has no source. */
  public boolean isLeftover(UUID collection) {
    return source.equals(collection);
  }
}
