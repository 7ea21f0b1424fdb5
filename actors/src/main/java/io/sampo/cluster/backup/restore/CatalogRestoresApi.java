package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.backup.snapshot.SnapshotCollectionResolver;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads restores from the local catalog, and aborts them through the coordinator. */
public record CatalogRestoresApi(
    Catalog catalog, MetadataCommandClient commands, ClusterMembershipView members)
    implements RestoresApi {

  @Override
  public List<Status> list() {
    return catalog.state().collections().values().stream()
        .flatMap(entry -> status(entry).stream())
        .filter(status -> status.restore().needsAttention())
        .toList();
  }

  @Override
  public Status get(String collection) {
    return status(SnapshotCollectionResolver.entry(catalog.state(), collection))
        .orElseThrow(
            () ->
                new RejectedException(
                    new Rejection.NotFound(
                        "Collection `" + collection + "` has not been restored")));
  }

  private static Optional<Status> status(CollectionEntry entry) {
    return Optional.ofNullable(entry.restore()).map(restore -> new Status(entry.name(), restore));
  }

  @Override
  public CompletionStage<Boolean> abort(String collection, @Nullable Duration timeout) {
    var entry = catalog.state().resolve(collection).orElse(null);
    if (entry == null) {
      return CompletableFuture.failedStage(
          new RejectedException(Rejection.NotFound.collection(collection)));
    }
    if (entry.restore() == null) {
      return CompletableFuture.completedStage(false); // an older coordinator cannot be asked
    }
    var limit = Objects.requireNonNullElse(timeout, MetadataCommandClient.DEFAULT_TIMEOUT);
    return commands
        .execute(new CatalogCommand.AbortRestore(entry.uuid()), timeout)
        .thenCompose(
            aborted ->
                catalog
                    .await(state -> !isDiscarding(state, entry.uuid()), limit)
                    .thenCompose(_ -> members.awaitCatalog(catalog.state().index(), limit))
                    // The abort is committed, even if a peer is slow.
                    .handle((_, _) -> aborted));
  }

  private static boolean isDiscarding(CatalogState state, UUID collection) {
    return state
        .collection(collection)
        .flatMap(CollectionEntry::runningRestore)
        .filter(restore -> restore.stage() == RestoreStage.DISCARDING)
        .isPresent();
  }
}
