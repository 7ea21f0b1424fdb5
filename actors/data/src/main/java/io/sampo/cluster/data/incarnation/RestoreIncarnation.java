package io.sampo.cluster.data.incarnation;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard;
import io.sampo.cluster.control.catalog.CatalogCommand.ReviveShard.Renewal;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Starts the incarnation of a shard in which a restore runs. Thread-safe. */
public record RestoreIncarnation(
    PeerId self, Catalog catalog, MetadataCommandClient commands, RoutingTable routes) {
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

  /** Completes when this peer has applied the new incarnation. All peers must support it. */
  public CompletionStage<Boolean> begin(ReplicaId id) {
    return deactivateUnreachable(id)
        .thenCompose(_ ->
            commands.execute(
                new ReviveShard(id.collection(), id.shard(), self, new Renewal.Restore(0)),
                COMMIT_TIMEOUT));
  }

  /**
   * Writes a no-op, which marks the replicas that miss it Dead. An unreachable replica may have
   * writes of its own, and would undo the restore with them if it were carried over.
   */
  private CompletionStage<?> deactivateUnreachable(ReplicaId id) {
    boolean isReplicated =
        catalog
            .state()
            .collection(id.collection())
            .filter(entry -> IncarnationRules.carriedOver(entry, id.shard()).size() > 1)
            .isPresent();
    return isReplicated
        ? routes.router(id).write(new ShardWriteRequest.Barrier(0), WriteOptions.WAIT)
        : CompletableFuture.completedFuture(null);
  }
}
