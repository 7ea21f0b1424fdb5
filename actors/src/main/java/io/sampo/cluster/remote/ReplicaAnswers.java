package io.sampo.cluster.remote;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.VersionVectorBytes;
import io.sampo.shard.model.Missing;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.CatchUp;
import io.sampo.shard.replication.Replication;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Answers what replicas ask each other to become and to stay equal. Any thread. */
final class ReplicaAnswers {
  /** Of a replica with many points; a transfer is begun again after that. */
  private static final Duration LONGEST_OPENING = Duration.ofSeconds(20);

  private static final Duration POLL = Duration.ofMillis(20);

  private final ReplicaRegistry replicas;
  private final Catalog catalog;
  private final Replication replication;
  private final Scheduler scheduler;
  private final Executor executor;

  /**
   * For the replicas of this peer.
   *
   * @param executor goes on with what had to wait for a replica
   */
  ReplicaAnswers(
      ReplicaRegistry replicas,
      Catalog catalog,
      Replication replication,
      Scheduler scheduler,
      Executor executor) {
    this.replicas = replicas;
    this.catalog = catalog;
    this.replication = replication;
    this.scheduler = scheduler;
    this.executor = executor;
  }

  /** Empty if the question is none of those. */
  Optional<CompletionStage<ShardAnswer>> answer(
      ReplicaId id, ShardQuestion.Ask ask, Duration limit) {
    if (ask instanceof ShardQuestion.Know(var index)) {
      return Optional.of(
          catalog
              .await(index, limit)
              .thenCompose(_ -> arrived(id))
              .thenApply(_ -> new ShardAnswer.Reached(true)));
    }
    if (ask instanceof ShardQuestion.Pull(var source)) {
      return Optional.of(
          opened(id)
              .thenCompose(_ -> replication.catchUp().from(new PeerId(source), id))
              .thenApply(ReplicaAnswers::reached));
    }
    if (ask instanceof ShardQuestion.PointCopy(var source, var transfer)) {
      return Optional.of(
          opened(id)
              .thenCompose(_ -> replication.pointCopy().from(new PeerId(source), id, transfer))
              .thenApply(ShardAnswer.Reached::new));
    }
    if (ask instanceof ShardQuestion.PointJoin(var source, var transfer)) {
      return Optional.of(
          opened(id)
              .thenCompose(_ -> replication.pointCopy().join(new PeerId(source), id, transfer))
              .thenApply(ShardAnswer.Reached::new));
    }
    if (ask instanceof ShardQuestion.Lacking(var asker, var known, var mostBytes)) {
      return Optional.of(
          offer(id, replica(id), new PeerId(asker), VersionVectorBytes.read(known), mostBytes));
    }
    if (ask instanceof ShardQuestion.Hold()) {
      var replica = replica(id);
      return Optional.of(
          replica
              .replica()
              .thenCombine(
                  replica.settled(),
                  (now, _) ->
                      new ShardAnswer.Held(
                          VersionVectorBytes.write(now.versionVector()), now.latestHlt())));
    }
    if (ask instanceof ShardQuestion.States(var after, var most)) {
      return Optional.of(
          CompletableFuture.completedFuture(
              new ShardAnswer.States(
                  replica(id)
                      .data()
                      .readHere(
                          new ShardRead.States(after, most), Deadline.in("Transfer", limit)))));
    }
    return Optional.empty();
  }

  private ReplicaHandle replica(ReplicaId id) {
    return replicas
        .find(id)
        .orElseThrow(
            () ->
                new RefusedException(
                    new Refusal.Precondition("no local replica of shard " + id.shard())));
  }

  private static ShardAnswer reached(CatchUp.Result result) {
    return switch (result) {
      case CatchUp.Result.Even _ -> new ShardAnswer.Reached(true);
      case CatchUp.Result.GivenUp _ -> new ShardAnswer.Reached(false);
      case CatchUp.Result.NotTaken(var why) -> throw new RefusedException(why);
    };
  }

  /**
   * Completes when the replica is open: a peer that was just started is to be brought up to date
   * before it has read its data.
   */
  CompletionStage<Void> opened(ReplicaId id) {
    return opened(id, LONGEST_OPENING.dividedBy(POLL));
  }

  /** The same for one that all have just agreed on; damaged ones are not waited for. */
  private CompletionStage<Void> arrived(ReplicaId id) {
    return replicas.find(id).flatMap(ReplicaHandle::damage).isPresent()
        ? CompletableFuture.completedFuture(null)
        : opened(id);
  }

  private CompletionStage<Void> opened(ReplicaId id, long patience) {
    if (replicas.find(id).filter(ReplicaHandle::isOpen).isPresent() || patience == 0) {
      return CompletableFuture.completedFuture(null); // who works with it finds out
    }
    var paused = new CompletableFuture<Void>();
    scheduler.later(POLL, executor, () -> paused.complete(null));
    return paused.thenCompose(_ -> opened(id, patience - 1));
  }

  /** Whoever takes this for all that it lacks must get all writes from now on. */
  private CompletionStage<ShardAnswer> offer(
      ReplicaId id, ReplicaHandle replica, PeerId asker, VersionVector known, long mostBytes) {
    // There may be none any more, of which an asker that was away has not heard.
    var yours = replication.sets().treated(id, asker).orElse(ReplicaState.DEAD);
    replication.deactivation().hurry(id, asker);
    return replica
        .missing(known, mostBytes)
        .thenApply(
            missing ->
                switch (missing) {
                  case Missing.GivenUp() -> new ShardAnswer.Offered(null, false, yours);
                  case Missing.Operations(var operations, var more) ->
                      new ShardAnswer.Offered(
                          CopyCodec.write(
                              new CopyCodec.Batch(
                                  id,
                                  replication.sets().self(),
                                  catalog.state().index(),
                                  false,
                                  operations)),
                          more,
                          yours);
                });
  }
}
