package io.sampo.cluster.control.catalog.model;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Makes this cluster the standby of another.
 *
 * @param id ties the collections' roles to this link, so that removing it promotes them all at once
 * @param remote the name under which the nodes' configuration has the other cluster
 * @param collections the collections to follow; empty for all, including future ones
 * @param term fences the writes of peers that ran the followers earlier; never 0
 * @param takeover the id of a running switchover that makes this cluster the primary
 * @param fence a running switchover that makes this cluster the standby
 */
public record StandbyLink(
    UUID id,
    String remote,
    List<String> collections,
    long term,
    @Nullable UUID takeover,
    @Nullable Fence fence) {
  /**
   * A primary's promise to accept no writes until a switchover has ended.
   *
   * @param link the other cluster's link
   * @param since the other cluster's catalog index at which it was running
   */
  public record Fence(UUID switchover, UUID link, long since) {}

  public StandbyLink {
    Objects.requireNonNull(id);
    Objects.requireNonNull(remote);
    collections = List.copyOf(collections);
  }

  public boolean covers(String collection) {
    return collections.isEmpty() || collections.contains(collection);
  }

  public boolean isSwitching() {
    return takeover != null || fence != null;
  }

  public StandbyLink withTerm(long claimed) {
    return new StandbyLink(id, remote, collections, claimed, takeover, fence);
  }

  public StandbyLink withTakeover(@Nullable UUID switchover) {
    return new StandbyLink(id, remote, collections, term, switchover, null);
  }

  public StandbyLink withCollections(List<String> followed) {
    return new StandbyLink(id, remote, followed, term, takeover, fence);
  }
}
