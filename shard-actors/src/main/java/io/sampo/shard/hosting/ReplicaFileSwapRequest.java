package io.sampo.shard.hosting;

import io.sampo.runtime.Futures;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * A request to replace a replica's files with a point-in-time copy of another shard's.
 *
 * @param frozen the directory of that copy
 * @param wanted checked after the replica is closed; false cancels the request
 * @param done completes when the replica serves the new files, or fails if nothing was changed
 */
record ReplicaFileSwapRequest(Path frozen, BooleanSupplier wanted, CompletableFuture<Void> done) {
  /** Swaps the files while the replica is closed. Blocks. */
  void swapFiles(LocalReplicaManager.Setup setup, LocalReplicaAssignment replica) {
    if (!wanted.getAsBoolean()) {
      done.completeExceptionally(
          new RejectedException(
              new Rejection.Precondition("the replica is not to be replaced any more")));
      return;
    }
    try {
      long incarnation = setup.folders().adopt(replica, frozen, ReplicaStateCodec::adopted);
      setup.registry().setIncarnation(replica.id(), incarnation);
    } catch (RuntimeException e) {
      done.completeExceptionally(e);
    }
  }

  /** Completes this request when the replica has reopened, or fails it if reopening fails. */
  void end(CompletionStage<Void> settled) {
    settled.whenComplete((_, failure) -> Futures.complete(done, null, failure));
  }

  /** Fails the request because the replica is closing. */
  void cancel() {
    done.completeExceptionally(new RejectedException(ReplicaActorRegistry.CLOSING));
  }
}
