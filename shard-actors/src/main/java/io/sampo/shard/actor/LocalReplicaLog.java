package io.sampo.shard.actor;

import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.residency.ReplicaSummary;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.shard.wal.WalDeltaReader;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The FSM state at the end of a local replica's WAL. The actor's thread publishes it, or the host's
 * when the replica closes. Any thread may read it.
 */
final class LocalReplicaLog implements ReplicaLog {
  private final ReplicaId id;
  private final LocalReplicaStatus status;
  private final ResidentEngine engine;
  private final ReplicaMailbox mailbox;
  private final WalDeltaReader history;
  private final Executor executor;
  private volatile ReplicaFsmState logged = ReplicaFsmState.NEW;

  /** The version vector when the replica last closed. */
  private volatile @Nullable VersionVector closedAt;

  LocalReplicaLog(
      ReplicaId id,
      LocalReplicaStatus status,
      ResidentEngine engine,
      ReplicaMailbox mailbox,
      WalDeltaReader history,
      Executor executor) {
    this.id = id;
    this.status = status;
    this.engine = engine;
    this.mailbox = mailbox;
    this.history = history;
    this.executor = executor;
  }

  ReplicaFsmState state() {
    return logged;
  }

  void publish(ReplicaFsmState state) {
    logged = state;
  }

  /** Drops the receipts and checkpoints of a replica that has closed. */
  void rememberOnly(ReplicaSummary summary) {
    var position = summary.position();
    closedAt = position.versionVector();
    logged =
        new ReplicaFsmState(
            status.state(),
            position.versionVector(),
            position.latestHlt(),
            summary.lastOperation(),
            VersionToWalOffsetIndex.NONE,
            Receipts.NONE);
  }

  @Override
  public long lastOperation() {
    return logged.lastOperation();
  }

  @Override
  public VersionVector versionVector() {
    return logged.versionVector();
  }

  @Override
  public VersionToWalOffsetIndex checkpoints() {
    return logged.coverage();
  }

  @Override
  public boolean isUnchangedSinceClosing() {
    return versionVector().equals(closedAt);
  }

  @Override
  public CompletionStage<ReplicaFsmState> fsmState() {
    return engine.whileOpen(null, () -> mailbox.ask(ShardReplica.Command.GetState::new));
  }

  @Override
  public CompletionStage<ReplicaPosition> position() {
    return engine.describe(
        _ -> ReplicaLog.super.position(), summary -> respondClosed(summary.position()));
  }

  /** Responds for a closed replica, unless it has been taken out of service. */
  private <T> CompletionStage<T> respondClosed(T response) {
    return status.isClosed()
        ? RejectedException.failed(LocalReplicaStatus.CLOSED)
        : CompletableFuture.completedFuture(response);
  }

  @Override
  public CompletionStage<WalDelta> missing(VersionVector known, long maxBytes) {
    var summary = engine.gate().summary();
    if (summary != null && known.covers(summary.position().versionVector())) {
      return respondClosed(new WalDelta.Operations(List.of(), false));
    }
    return fsmState()
        .thenApplyAsync(now -> history.missing(id.persistenceId(), now, known, maxBytes), executor);
  }

  @Override
  public CompletionStage<WalDelta> loggedAfter(long operation, long maxBytes) {
    return fsmState()
        .thenApplyAsync(
            now -> history.loggedAfter(id.persistenceId(), now, operation, maxBytes), executor);
  }

  @Override
  public CompletionStage<Void> settled() {
    return engine.describe(
        _ -> engine.whileOpen(null, () -> fsmState().thenCompose(_ -> applied())),
        summary -> respondClosed(summary).thenAccept(_ -> {}));
  }

  private CompletionStage<Void> applied() {
    var done = new CompletableFuture<Void>();
    engine.worker().runWhenApplied(() -> done.complete(null));
    return done;
  }
}
