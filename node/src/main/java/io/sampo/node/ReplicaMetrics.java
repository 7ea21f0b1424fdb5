package io.sampo.node;

import io.sampo.cluster.operations.telemetry.Anonymization;
import io.sampo.cluster.operations.telemetry.CollectionTelemetry;
import java.util.List;
import kamon.metric.MetricBuilding;
import kamon.tag.TagSet;

/** Gauges for the state of each replica and for shards that have too few active replicas. */
final class ReplicaMetrics {
  /**
   * Placeholder for the backslash of label escapes, replaced after formatting because Kamon would
   * double a real one. Collection names cannot contain it.
   */
  static final char ESCAPE = '\0';

  private ReplicaMetrics() {}

  private static String escape(String label) {
    return label.replace("\n", ESCAPE + "n").replace("\"", ESCAPE + "\"");
  }

  static void record(
      MetricBuilding kamon, List<CollectionTelemetry> collections, Anonymization anonymity) {
    if (collections.isEmpty()) {
      return;
    }
    var states = kamon.gauge("sampo_replica_state", "1 for the current state of a replica.");
    var underReplicated =
        kamon.gauge(
            "sampo_shards_under_replicated",
            "Shards with fewer active replicas than the replication factor.");
    for (var collection : collections) {
      var id = TagSet.of("id", escape(anonymity.name(collection.name())));
      int factor = collection.config().params().replicationFactor();
      long count = collection.shards().stream().filter(shard -> shard.active() < factor).count();
      underReplicated.withTags(id).update((double) count);
      for (var shard : collection.shards()) {
        for (var replica : shard.states().entrySet()) {
          var tags =
              id.withTag("shard", Integer.toString(shard.id()))
                  .withTag("peer_id", replica.getKey().toString())
                  .withTag("state", replica.getValue().label());
          states.withTags(tags).update(1);
        }
      }
    }
  }
}
