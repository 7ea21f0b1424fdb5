package io.sampo.cluster.remote;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.collection.routing.Handover;
import io.sampo.cluster.collection.routing.ShardFigures;
import io.sampo.cluster.collection.routing.ShardWrite;
import io.sampo.cluster.collection.write.LocalUpdates;
import io.sampo.cluster.transfer.PointMover;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.Replication;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Answers for the replicas of one simulated process, with the real classes. */
public final class SimulatedEnd {
  /** Takes over the files of another peer's replica, which are a model here. */
  public interface Files {
    /** Completes when the replica has them. */
    CompletionStage<Void> take(PeerId source, ReplicaId replica);
  }

  private final ReplicaRegistry replicas;
  private final ReplicaAnswers answers;
  private final CopyServer copies;
  private final Files files;
  private final Scheduler process;
  private final LocalUpdates updates;
  private final PointMover mover;

  public SimulatedEnd(
      ReplicaRegistry replicas,
      Catalog catalog,
      Replication replication,
      Scheduler process,
      LocalUpdates updates,
      PointMover mover,
      Files files) {
    this.updates = updates;
    this.mover = mover;
    this.answers = new ReplicaAnswers(replicas, catalog, replication, process, process);
    this.copies = new CopyServer(replicas, replication.sets(), catalog, process, process);
    this.replicas = replicas;
    this.process = process;
    this.files = files;
  }

  CompletionStage<ShardAnswer> answer(ReplicaId id, ShardQuestion.Ask ask, Duration limit) {
    return CompletableFuture.completedFuture(ask)
        .thenComposeAsync(_ -> begin(id, ask, limit), process);
  }

  private CompletionStage<ShardAnswer> begin(ReplicaId id, ShardQuestion.Ask ask, Duration limit) {
    if (ask instanceof ShardQuestion.TakeFiles(var source, _)) {
      return answers
          .opened(id)
          .thenCompose(_ -> files.take(new PeerId(source), id))
          .thenApply(_ -> new ShardAnswer.Reached(true));
    }
    if (ask instanceof ShardQuestion.GivePoints(var resharding)) {
      return mover.give(id, resharding).thenApply(ShardAnswer.Reached::new);
    }
    if (ask instanceof ShardQuestion.Figures) {
      return CompletableFuture.completedFuture(
          new ShardAnswer.Figured(ShardFigures.of(replicas.find(id).orElseThrow())));
    }
    if (ask instanceof ShardQuestion.Clean) {
      return mover.clean(id).thenApply(ShardAnswer.Reached::new);
    }
    return answers.answer(id, ask, limit).orElseThrow();
  }

  CompletionStage<Digest> digest(ReplicaId id) {
    return CompletableFuture.supplyAsync(
        () ->
            replicas
                .find(id)
                .orElseThrow()
                .data()
                .readHere(new ShardRead.Sum(), Deadline.in("Digest", Duration.ofSeconds(60))),
        process);
  }

  /** Goes on with a write that another peer has handed on. */
  CompletionStage<UpdateResult> write(
      ReplicaId id, ShardWrite write, WriteOptions options, int hops, Optional<Handover> handover) {
    return CompletableFuture.completedFuture(write)
        .thenComposeAsync(it -> updates.write(id, it, options, hops, handover), process);
  }

  PeerCopies.Results take(CopyCodec.Batch batch) {
    return copies.take(CompletableFuture.completedFuture(batch));
  }
}
