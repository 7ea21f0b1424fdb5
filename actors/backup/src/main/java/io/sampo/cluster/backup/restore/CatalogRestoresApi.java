package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads restores from the local catalog, and aborts them through the coordinator. */
public record CatalogRestoresApi(BackupContext context) implements RestoresApi {

  @Override
  public List<Status> list() {
    return context.state().collections().values().stream()
        .filter(entry -> RestoreRules.unfinished(entry).isPresent())
        .map(entry -> status(entry, true))
        .toList();
  }

  @Override
  public Status get(String collection, Rights rights) {
    var entry = context.state().require(collection);
    if (entry.restore() == null) {
      throw RejectedException.notFound("Collection `" + collection + "` has not been restored");
    }
    return status(entry, rights.isGlobal());
  }

  private static Status status(CollectionEntry entry, boolean namesSource) {
    record Origin(String kind, @Nullable Instant at, @Nullable String name) {}
    var restore = Objects.requireNonNull(entry.restore());
    var job = restore.job();
    var missing = RestoreRules.missing(entry);
    var origin =
        switch (job.source()) {
          case RestoreEntry.Source.Backup backup -> new Origin("backup", null, backup.name());
          case RestoreEntry.Source.Fork fork ->
              new Origin(fork.deletion() == 0 ? "collection" : "deleted", null, fork.name());
          case RestoreEntry.Source.Archive archive ->
              new Origin("archive", Instant.ofEpochMilli(archive.atMillis()), archive.name());
          case RestoreEntry.Source.Snapshot() -> new Origin("snapshot", null, null);
        };
    return new Status(
        job.id(),
        entry.name(),
        origin.kind(),
        origin.at(),
        namesSource ? origin.name() : null,
        restore.stage().label(),
        restore.step().done(),
        restore.step().total(),
        job.position() + (restore.stage() == RestoreStage.FINISHED ? 1 : 0),
        job.collections(),
        restore.step().peer().value(),
        restore.created(),
        restore.error() == null ? null : restore.error().text(),
        missing.isEmpty() ? null : missing);
  }

  @Override
  public CompletionStage<Boolean> abort(String collection, @Nullable Duration timeout) {
    var entry = context.state().resolve(collection).orElse(null);
    if (entry == null) {
      return RejectedException.failed(Rejection.NotFound.collection(collection));
    }
    if (entry.restore() == null) {
      return CompletableFuture.completedStage(false);
    }
    var limit = Objects.requireNonNullElse(timeout, MetadataCommandClient.DEFAULT_TIMEOUT);
    var catalog = context.catalog();
    return context
        .commands()
        .execute(new CatalogCommand.AbortRestore(entry.uuid()), timeout)
        .thenCompose(aborted ->
            catalog
                .await(state -> !isDiscarding(state, entry.uuid()), limit)
                .thenCompose(_ -> context.members().awaitCatalog(context.state().index(), limit))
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
