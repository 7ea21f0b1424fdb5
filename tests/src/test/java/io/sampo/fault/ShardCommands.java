package io.sampo.fault;

import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.Optional;

/** Operator commands for a collection's only shard, sent over REST. */
final class ShardCommands {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private ShardCommands() {}

  /**
   * Sends a transfer command with a source and a target.
   *
   * @param operation such as {@code move_shard}
   */
  static RequestOutcome transfer(
      ReplicatedCollection collection, Peer asked, String operation, Peer from, Peer to) {
    return send(
        collection,
        asked,
        "{\"%s\": {\"shard_id\": 0, \"from_peer_id\": %d, \"to_peer_id\": %d}}"
            .formatted(operation, id(from), id(to)));
  }

  static RequestOutcome drop(ReplicatedCollection collection, Peer asked, Peer holder) {
    return send(
        collection,
        asked,
        "{\"drop_replica\": {\"shard_id\": 0, \"peer_id\": %d}}".formatted(id(holder)));
  }

  private static RequestOutcome send(ReplicatedCollection collection, Peer asked, String body) {
    return asked.send(
        "POST", "/collections/" + collection.name() + "/cluster", Optional.of(body), LIMIT);
  }

  static long id(Peer peer) {
    return peer.view().orElseThrow().peerId();
  }
}
