package io.sampo.shard.actor;

import io.sampo.shard.model.Draft;
import io.sampo.shard.model.Missing;
import io.sampo.shard.model.Replica;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.FrozenFiles;
import io.sampo.storage.shard.LocalView;
import io.sampo.storage.shard.ShardFigures;
import io.sampo.storage.shard.ShardInfo;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Stands in for a replica whose data cannot be opened, and rejects every request with the reason.
 * Reads go to other replicas if there are any.
 */
record DamagedReplica(ReplicaState state, String why) implements ReplicaHandle {
  private RefusedException refused(String operation) {
    return new RefusedException(new Refusal.Internal(DamagedView.text(operation, why)));
  }

  private <T> CompletionStage<T> refusedLater(String operation) {
    return CompletableFuture.failedStage(refused(operation));
  }

  @Override
  public Optional<String> damage() {
    return Optional.of(why);
  }

  /** Returns no view, so that reads try other replicas first. */
  @Override
  public Optional<LocalView> view() {
    return Optional.empty();
  }

  @Override
  public LocalView data() {
    return new DamagedView(why);
  }

  @Override
  public boolean isOpen() {
    return false;
  }

  @Override
  public boolean isCaughtUp() {
    return true;
  }

  @Override
  public boolean leads() {
    return false;
  }

  @Override
  public int leadershipEpoch() {
    return 0;
  }

  @Override
  public Submission submit(Draft draft, boolean await, BooleanSupplier mayBegin) {
    var update = PendingUpdate.of(draft, await, mayBegin);
    update.fail(refused("Update Points"));
    return update.submission();
  }

  @Override
  public int pendingUpdates() {
    return 0;
  }

  @Override
  public ShardInfo info() {
    throw refused("Get Info");
  }

  @Override
  public ShardFigures figures() {
    throw refused("Get Info");
  }

  @Override
  public long lastOperation() {
    return 0;
  }

  @Override
  public CompletionStage<Replica> replica() {
    return refusedLater("Get Info");
  }

  @Override
  public CompletionStage<Missing> missing(VersionVector known, long mostBytes) {
    return refusedLater("Get Info");
  }

  @Override
  public CompletionStage<Missing> loggedAfter(long operation, long mostBytes) {
    return refusedLater("Get Info");
  }

  @Override
  public CompletionStage<Void> settled() {
    return refusedLater("Get Info");
  }

  @Override
  public CompletionStage<FrozenFiles> freeze(Path folder) {
    return refusedLater("create snapshot");
  }

  @Override
  public CompletionStage<Void> adopt(VersionVector versionVector, long latestHlt) {
    return refusedLater("Update Points");
  }

  @Override
  public void markCaughtUp() {}

  @Override
  public boolean markCaughtUp(int leadershipEpoch) {
    return true;
  }

  @Override
  public void markStale() {}
}
