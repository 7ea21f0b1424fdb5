package io.sampo.shard.actor;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.handle.ReplicatedWriteFutures;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.shard.residency.ReplicaSummary;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.shard.wal.WriteBackpressure;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.ShardEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Admits a local replica's updates to its queue, on the caller's thread. The actor's thread takes
 * them from there.
 */
record LocalReplicaWrites(
    ReplicaId id,
    UpdateQueue queue,
    LocalReplicaStatus status,
    ResidentEngine engine,
    ReplicaMailbox mailbox,
    LocalReplicaLog log,
    WriteBackpressure backlog,
    ReplicaListener listener,
    Scheduler scheduler)
    implements ReplicaWrites {

  /** How long another replica's update waits for this peer to learn of its vectors. */
  private static final Duration SCHEMA_TIMEOUT = Duration.ofSeconds(5);

  @Override
  public ReplicatedWriteFutures submit(ReplicaWriteRequest draft, boolean await, WriteTerms terms) {
    listener.used();
    var update = PendingUpdate.of(draft, await, terms);
    boolean isCopy = draft instanceof ReplicaWriteRequest.Copied;
    if (isCopy && backlog.isExhausted()) {
      update.fail(new Rejection.Overloaded("unapplied writes take the whole memory budget"));
    } else {
      backlog.hold(id.collection(), update.heapBytes(), update.applied());
      engine.touch();
      var gate = engine.gate();
      var _ = gate.acquire(); // the queue keeps the order of the updates until the replica is open
      update.applied().whenComplete((_, _) -> gate.release());
      offer(update);
      limitWaitForSchema(update);
    }
    var submission = update.submission();
    if (!isCopy) {
      return submission;
    }
    var here = submission.here();
    return new ReplicatedWriteFutures(
        new WriteCompletionFutures(
            backlog.acknowledge(id.collection(), here.logged()), here.applied()),
        submission.copies(),
        submission.effect());
  }

  /** Fails an update whose vectors this peer's catalog lacks for too long. */
  private void limitWaitForSchema(PendingUpdate update) {
    long version = update.terms().tag().vectorVersion();
    if (version == 0
        || version <= engine.describe(ShardEngine::schema, ReplicaSummary::schema).version()) {
      return;
    }
    scheduler
        .pause(SCHEMA_TIMEOUT)
        .thenRun(() -> {
          if (queue.removeIfEarly(update)) {
            listener.missedWrite(id);
            update.fail(
                new Rejection.ShardUnavailable(
                    "this peer lacks a change of the collection's vectors"));
            mailbox.drain();
          }
        });
  }

  private void offer(PendingUpdate update) {
    if (status.isClosed()) {
      update.fail(LocalReplicaStatus.CLOSED);
      return;
    }
    boolean isFirst = queue.offer(update);
    if (status.isClosed()) {
      queue.failAll(LocalReplicaStatus.CLOSED); // closed concurrently
    } else if (isFirst) {
      mailbox.drain();
    }
  }

  @Override
  public List<Receipt> receipts(RequestId request) {
    if (!engine.isResident()) {
      throw new IllegalStateException("a closed replica has no receipts in memory");
    }
    return log.state().receipts().of(request);
  }

  @Override
  public CompletionStage<Void> adopt(VersionVector versionVector, long latestHlt) {
    return engine.whileOpen(
        null,
        () -> mailbox.ask(done -> new ShardReplica.Command.Adopt(versionVector, latestHlt, done)));
  }
}
