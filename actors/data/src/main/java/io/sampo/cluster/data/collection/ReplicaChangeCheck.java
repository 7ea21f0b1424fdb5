package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.LastReplicaRule;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Applies {@link LastReplicaRule} to a user's command before it is sent, with fresh responses of
 * the replicas. The coordinator applies it too, but takes a peer that has just died for reachable.
 */
final class ReplicaChangeCheck {
  private ReplicaChangeCheck() {}

  /** Fails with a {@link RejectedException} if the command endangers a shard's last good copy. */
  static CompletionStage<Void> run(
      CatalogState state, CatalogCommand command, InSyncReplicaProbe probe) {
    var shard = endangered(state, command);
    if (shard.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    if (decision.rejection().isPresent()) {
      return CompletableFuture.completedFuture(null); // the coordinator may have a later catalog
    }
    return probe
        .responding(shard.get())
        .thenAccept(responding ->
            RejectedException.throwIfPresent(
                LastReplicaRule.guard(state, command, decision, responding::contains).rejection()));
  }

  /** Returns the shard to probe, if the command removes or overwrites a replica. */
  private static Optional<ReplicaId> endangered(CatalogState state, CatalogCommand command) {
    if (command instanceof CatalogCommand.DropReplica drop) {
      return Optional.of(new ReplicaId(drop.collection(), drop.shard()));
    }
    if (command instanceof CatalogCommand.StartTransfer start) {
      return Optional.of(new ReplicaId(start.collection(), start.shard()))
          .filter(id -> state.stateAt(start.to(), id).isPresent());
    }
    return command instanceof CatalogCommand.CopyPoints copy
        ? Optional.of(new ReplicaId(copy.collection(), copy.shard()))
        : Optional.empty();
  }
}
