package io.sampo.cluster.backup.restore;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One peer's part in a step of a fork. The component names are wire format.
 *
 * @param collection the fork
 * @param since the catalog index at which the step began
 * @param shards the shards, each with the peers of all replicas that take part
 */
public record ForkTask(
    Phase phase, UUID collection, long since, Map<ShardId, List<PeerId>> shards) {
  public enum Phase {
    /** Each replica takes the files of the source's replica on its peer. */
    LINK,
    /** Each replica adds the writes that were in flight, and that another one has got. */
    ALIGN,
    /**
     * Instead of {@link #ALIGN}: each replica that is not Dead adds all writes of the others, from
     * their points if their WALs do not suffice.
     */
    MERGE
  }

  /** The errors of the shards for which the task has failed. */
  public record Result(Map<ShardId, Rejection> errors) {}
}
