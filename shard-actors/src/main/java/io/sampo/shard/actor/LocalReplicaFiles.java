package io.sampo.shard.actor;

import io.sampo.shard.handle.ReplicaFiles;
import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.storage.shard.LinkLender;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts work on a local replica's files, on the caller's thread. */
record LocalReplicaFiles(
    ReplicaId id,
    LocalReplicaStatus status,
    ResidentEngine engine,
    ReplicaMailbox mailbox,
    ReplicaLog log,
    ReplicaHost host,
    Executor executor)
    implements ReplicaFiles {

  @Override
  public <T> CompletionStage<T> whileOpen(Supplier<CompletionStage<T>> work) {
    return engine.whileOpen(null, work);
  }

  @Override
  public CompletionStage<Path> freeze(Path folder) {
    if (engine.isResident() || status.isClosed()) {
      return freezeOpen(folder);
    }
    return host.freezeClosed(id, folder)
        .thenCompose(linked ->
            linked
                .<CompletionStage<Path>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> freezeOpen(folder)));
  }

  private CompletionStage<Path> freezeOpen(Path folder) {
    return whileOpen(() ->
        mailbox
            .<CompletionStage<Path>>ask(frozen -> new ShardReplica.Command.Freeze(folder, frozen))
            .thenCompose(frozen -> frozen));
  }

  @Override
  public CompletionStage<Void> verifyBlock(String relativeFile, long offsetBytes) {
    return whileOpen(() ->
        CompletableFuture.runAsync(
            () -> engine.engine().verifyBlock(relativeFile, offsetBytes),
            Thread::startVirtualThread));
  }

  @Override
  public CompletionStage<?> purgeTombstones() {
    return whileOpen(() -> mailbox.ask(ShardReplica.Command.Purge::new));
  }

  @Override
  public CompletionStage<Void> vacuum() {
    return whileOpen(() -> log.settled().thenComposeAsync(_ -> engine.engine().vacuum(), executor));
  }

  @Override
  public CompletionStage<Void> startIndexing() {
    return whileOpen(
        () -> CompletableFuture.runAsync(() -> engine.engine().startIndexing(), executor));
  }

  @Override
  public <T> Optional<T> lend(Function<LinkLender, T> request) {
    return engine.describe(open -> open.lender().map(request), _ -> Optional.empty());
  }
}
