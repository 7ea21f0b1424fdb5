package io.sampo.transfer.model;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.Optional;

/**
 * A shard transfer between two peers, as committed in the catalog.
 *
 * @param number catalog index of the event that started the transfer; serves as its id
 * @param collection name of the collection, for log messages
 * @param replica the source shard
 * @param selection empty if the whole shard is copied to another replica of the same shard
 */
public record Transfer(
    long number,
    String collection,
    ReplicaId replica,
    PeerId from,
    PeerId to,
    TransferMethod method,
    Optional<Selection> selection) {
  /**
   * The points that {@code replicate_points} copies to a different shard.
   *
   * @param into the target shard
   * @param filter selects the points; encoded as in the peer protocol
   */
  public record Selection(ReplicaId into, String filter) {}

  /** Returns the method, collection, shard and peers, for log messages. */
  public String describe() {
    return "%s transfer of shard %s of collection %s from peer %s to %speer %s"
        .formatted(
            method.label(),
            replica.shard(),
            collection,
            from,
            selection.map(points -> "shard " + points.into().shard() + " on ").orElse(""),
            to);
  }
}
