package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reaches the peers that run the steps of restores.
 *
 * @param stores finds a live peer whose store has a backup
 */
public record PeerRestoreClient(
    BackupContext context, Function<String, CompletionStage<Optional<PeerId>>> stores)
    implements RestoreClient {

  @Override
  public CompletionStage<?> runStep(PeerId peer, UUID collection, long since) {
    return context
        .peers()
        .ask(peer, RestoreCalls.RUN_STEP, new RestoreCalls.RunStep(collection, since));
  }

  @Override
  public CompletionStage<Optional<PeerId>> findPeerWith(RestoreEntry.Source source) {
    return switch (source) {
      case RestoreEntry.Source.Backup backup -> stores.apply(backup.name());
      case RestoreEntry.Source.Archive archive -> stores.apply(archive.backup());
      case RestoreEntry.Source.Fork _ ->
          CompletableFuture.completedStage(Optional.of(context.self()));
      case RestoreEntry.Source.Snapshot() -> CompletableFuture.completedStage(Optional.empty());
    };
  }

  @Override
  public CompletionStage<Boolean> commit(CatalogCommand command) {
    return context.commands().execute(command, null);
  }

  @Override
  public ClusterMembershipView members() {
    return context.members();
  }
}
