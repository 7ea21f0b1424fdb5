package io.sampo.fault;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.Optional;

/** Creates a {@link ReplicatedCollection} with the settings that its metadata holds. */
final class CollectionWithMetadata {
  private static final Duration CREATE_LIMIT = Duration.ofSeconds(30);

  private CollectionWithMetadata() {}

  /** Creates the collection and waits until all of its replicas are Active. */
  static ReplicatedCollection create(
      LocalCluster cluster, int shards, int copies, int factor, String metadata) {
    var collection = new ReplicatedCollection(cluster, cluster.newName(), shards, copies);
    var path = "/collections/%s?timeout=%d".formatted(collection.name(), CREATE_LIMIT.toSeconds());
    var body =
        """
        {"vectors": {"size": %d, "distance": "Euclid"}, "shard_number": %d,
         "replication_factor": %d, "write_consistency_factor": %d, "metadata": %s}"""
            .formatted(PointReads.DIMENSION, shards, copies, factor, metadata);
    cluster.awaitTrue(
        "collection",
        HistoryRound.HANG_LIMIT,
        () -> {
          var response =
              cluster.running().getFirst().send("PUT", path, Optional.of(body), CREATE_LIMIT);
          int status = response instanceof RequestOutcome.Responded given ? given.status() : 0;
          if (status == 400 || status == 422) {
            throw new AssertionError(response);
          }
          return status == 200 || status == 409;
        });
    collection.awaitActive();
    return collection;
  }
}
