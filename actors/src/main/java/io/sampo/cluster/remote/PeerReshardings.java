package io.sampo.cluster.remote;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.collection.routing.RemoteReplicas;
import io.sampo.cluster.collection.routing.ShardWrite;
import io.sampo.cluster.coordinator.MetadataGateway;
import io.sampo.cluster.resharding.ReshardingPort;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.PeerView;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.WriteOptions;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Implements the operations of a resharding as peer requests and catalog commands. */
public final class PeerReshardings implements ReshardingPort {
  /** The timeout of one peer request. Longer work is split into several requests. */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(60);

  private static final Duration LONGEST_AGREEMENT = Duration.ofSeconds(10);
  private static final Duration LONGEST_INDEXING = Duration.ofHours(2);
  private static final Duration POLL = Duration.ofMillis(200);

  private final PeerQuestions peers;
  private final RemoteReplicas replicas;
  private final Catalog catalog;
  private final Scheduler scheduler;
  private final Supplier<MetadataGateway> gateway;
  private final PeerView others;

  public PeerReshardings(
      PeerReplicas peers, Catalog catalog, Supplier<MetadataGateway> gateway, PeerView others) {
    this(peers, peers, catalog, gateway, others, SystemScheduler.INSTANCE);
  }

  PeerReshardings(
      PeerQuestions peers,
      RemoteReplicas replicas,
      Catalog catalog,
      Supplier<MetadataGateway> gateway,
      PeerView others,
      Scheduler scheduler) {
    this.peers = peers;
    this.replicas = replicas;
    this.catalog = catalog;
    this.scheduler = scheduler;
    this.gateway = gateway;
    this.others = others;
  }

  @Override
  public CompletionStage<Void> agree(CatalogCommand command) {
    return gateway.get().execute(command, LONGEST_AGREEMENT).thenApply(_ -> null);
  }

  @Override
  public CompletionStage<Void> allKnow(long index) {
    // The coordinator may see the entry before its own peer's catalog has applied it.
    return catalog
        .await(index, LONGEST_AGREEMENT)
        .thenCompose(_ -> others.awaitCatalog(index, LONGEST_AGREEMENT));
  }

  @Override
  public CompletionStage<Void> knows(PeerId peer, ReplicaId replica, long index) {
    return ask(peer, replica, new ReplicationRequest.AwaitCatalog(index));
  }

  @Override
  public CompletionStage<Void> index(CollectionEntry entry, ShardId shard) {
    var replica = entry.replica(shard);
    var leader =
        entry.shards().getOrDefault(shard.value(), Map.of()).keySet().stream()
            .map(PeerId::new)
            .filter(others::isAlive)
            .findFirst();
    if (leader.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RefusedException(new Refusal.ShardUnavailable("no live peer has shard " + shard)));
    }
    var made = new ArrayList<CompletableFuture<?>>();
    entry
        .indexes()
        .forEach(
            (field, schema) ->
                made.add(
                    replicas
                        .write(
                            leader.get(),
                            replica,
                            new ShardWrite.Schema(
                                new UpdateOperation.CreateFieldIndex(JsonPath.of(field), schema)),
                            WriteOptions.WAIT,
                            1,
                            Optional.empty(),
                            LONGEST_STEP)
                        .toCompletableFuture()));
    return CompletableFuture.allOf(made.toArray(CompletableFuture[]::new));
  }

  @Override
  public CompletionStage<Void> pull(PeerId peer, ReplicaId replica, PeerId from) {
    return ask(peer, replica, new ReplicationRequest.Pull(from.value()))
        .thenAccept(
            answer -> {
              if (answer == StepResult.WAL_TRUNCATED) {
                throw new RefusedException(
                    new Refusal.ShardUnavailable(
                        "the WAL of peer " + from + " does not reach back far enough"));
              }
            });
  }

  @Override
  public CompletionStage<StepResult> migratePoints(PeerId peer, ReplicaId source, long resharding) {
    return ask(peer, source, new TransferRequest.GivePoints(resharding));
  }

  @Override
  public CompletionStage<Void> awaitGraphs(PeerId peer, ReplicaId replica) {
    var done = new CompletableFuture<Void>();
    awaitGraphs(peer, replica, Long.MAX_VALUE, done);
    return scheduler.within(LONGEST_INDEXING, done).exceptionally(_ -> null);
  }

  /**
   * Polls until the replica has indexed the points that it had at the start. Later points are
   * ignored, because continuous writes could keep it busy forever.
   */
  private void awaitGraphs(
      PeerId peer, ReplicaId replica, long points, CompletableFuture<Void> done) {
    ask(peer, replica, new ReadRequest.GetStats())
        .whenComplete(
            (figures, failure) -> {
              if (!done.isDone()
                  && failure == null
                  && figures.status() == CollectionInfo.Status.YELLOW
                  && figures.indexedVectors() < points) {
                scheduler.later(
                    POLL,
                    () -> awaitGraphs(peer, replica, Math.min(points, figures.points()), done));
              } else {
                done.complete(null);
              }
            });
  }

  @Override
  public CompletionStage<Void> clean(PeerId peer, ReplicaId shard) {
    return peers.askUntilDone(peer, shard, new TransferRequest.Clean(), "Resharding", LONGEST_STEP);
  }

  private <R> CompletionStage<R> ask(PeerId peer, ReplicaId replica, ShardRequest<R> question) {
    return peers.ask(peer, replica, question, "Resharding", LONGEST_STEP);
  }

  @Override
  public CompletionStage<Void> within(Duration limit, CompletionStage<Void> work) {
    return scheduler.within(limit, work.toCompletableFuture());
  }

  @Override
  public boolean isAlive(PeerId peer) {
    return others.isAlive(peer);
  }
}
