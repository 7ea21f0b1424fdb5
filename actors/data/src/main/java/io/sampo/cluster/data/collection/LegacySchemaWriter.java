package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.ShardWriteRequest;
import io.sampo.cluster.data.routing.UpdateResultMerger;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Writes changes of vectors and payload indexes to the shards while a peer runs 0.3.0, whose
 * replicas do not compare themselves with the catalog. Thread-safe.
 */
record LegacySchemaWriter(RoutingTable routes, MetadataCommandClient commands) {
  /** Completes at once if no peer needs the changes. Vector versions show that none does. */
  CompletionStage<?> write(
      CollectionEntry entry,
      List<ShardId> shards,
      List<UpdateOperation> changes,
      WriteOptions options) {
    if (entry.config().versions().hasChanges()
        || commands.allPeersSupport(PeerProtocolVersions.RELEASE_0_4)) {
      return CompletableFuture.completedFuture(null);
    }
    var responses = new ArrayList<CompletableFuture<UpdateResult>>();
    for (var shard : shards) {
      var router = routes.router(entry.replica(shard));
      changes.forEach(
          change -> responses.add(router.write(new ShardWriteRequest.Schema(change), options)));
    }
    return UpdateResultMerger.gather(responses);
  }
}
