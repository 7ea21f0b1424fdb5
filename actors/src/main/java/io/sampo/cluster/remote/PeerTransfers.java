package io.sampo.cluster.remote;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.coordinator.MetadataGateway;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.PeerView;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.port.TransferPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the peers of a transfer do its work, and the metadata changed. */
public final class PeerTransfers implements TransferPort {
  private static final Logger LOG = LoggerFactory.getLogger(PeerTransfers.class);

  /** One step at a peer; what takes longer is done in several. */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(60);

  private static final Duration LONGEST_AGREEMENT = Duration.ofSeconds(10);

  /**
   * Files that have come stay, so a link or a peer that comes back soon is waited for: half a
   * minute with all attempts of the transfer.
   */
  private static final int MOST_FAILURES = 8;

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final PeerQuestions peers;
  private final Catalog catalog;
  private final Supplier<MetadataGateway> gateway;
  private final PeerView others;
  private final Scheduler scheduler;

  /** Asks peers by way of their replicas. */
  public PeerTransfers(
      PeerReplicas peers, Catalog catalog, Supplier<MetadataGateway> gateway, PeerView others) {
    this(peers, catalog, gateway, others, SystemScheduler.INSTANCE);
  }

  PeerTransfers(
      PeerQuestions peers,
      Catalog catalog,
      Supplier<MetadataGateway> gateway,
      PeerView others,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.peers = peers;
    this.catalog = catalog;
    this.gateway = gateway;
    this.others = others;
  }

  @Override
  public List<PeerId> complete(Transfer transfer) {
    return catalog.state().collection(transfer.replica().collection()).stream()
        .flatMap(
            entry ->
                entry
                    .shards()
                    .getOrDefault(transfer.replica().shard().value(), Map.of())
                    .entrySet()
                    .stream())
        .filter(replica -> replica.getValue().isActive())
        .map(replica -> new PeerId(replica.getKey()))
        .filter(peer -> !peer.equals(transfer.to()))
        .sorted(ReplicaSet.BY_ID)
        .toList();
  }

  @Override
  public CompletionStage<Reach> pull(Transfer transfer, PeerId source) {
    return ask(transfer.to(), transfer, new ShardQuestion.Pull(source.value()))
        .thenApply(answer -> ((ShardAnswer.Reached) answer).all() ? Reach.ALL : Reach.NOT_ANY_MORE);
  }

  @Override
  public CompletionStage<Void> copy(Transfer transfer) {
    return ask(
            transfer.to(),
            transfer,
            new ShardQuestion.PointCopy(transfer.from().value(), transfer.number()))
        .thenCompose(
            answer ->
                ((ShardAnswer.Reached) answer).all()
                    ? CompletableFuture.completedFuture(null)
                    : copy(transfer));
  }

  @Override
  public CompletionStage<Void> takeFiles(Transfer transfer) {
    return takeFiles(transfer, 0);
  }

  /** Step after step. */
  private CompletionStage<Void> takeFiles(Transfer transfer, int failures) {
    return ask(
            transfer.to(),
            transfer,
            new ShardQuestion.TakeFiles(transfer.from().value(), transfer.number()))
        .handle(
            (answer, failure) -> {
              if (failure == null) {
                return ((ShardAnswer.Reached) answer).all()
                    ? CompletableFuture.<Void>completedFuture(null)
                    : takeFiles(transfer, 0);
              }
              if (failures == MOST_FAILURES || !isGoing(transfer)) {
                return CompletableFuture.<Void>failedFuture(failure);
              }
              LOG.info("{} waits: {}", transfer, failure.getMessage());
              var paused = new CompletableFuture<Void>();
              scheduler.later(PAUSE, () -> paused.complete(null));
              return paused.thenCompose(_ -> takeFiles(transfer, failures + 1));
            })
        .thenCompose(next -> next);
  }

  private boolean isGoing(Transfer transfer) {
    return catalog.state().collections().values().stream()
        .flatMap(entry -> entry.transfers().stream())
        .anyMatch(going -> going.number() == transfer.number());
  }

  @Override
  public CompletionStage<Void> sendChosen(Transfer transfer) {
    var chosen = transfer.chosen().orElseThrow();
    return ask(
            transfer.from(),
            transfer,
            new ShardQuestion.SendChosen(
                transfer.number(),
                chosen.into().shard().value(),
                transfer.to().value(),
                chosen.filter()))
        .thenCompose(
            answer ->
                ((ShardAnswer.Reached) answer).all()
                    ? CompletableFuture.completedFuture(null)
                    : sendChosen(transfer));
  }

  @Override
  public CompletionStage<Void> become(Transfer transfer, ReplicaState from, ReplicaState to) {
    var target = transfer.chosen().map(Transfer.Chosen::into).orElse(transfer.replica());
    return agree(
        new CatalogCommand.SetReplicaStates(
            target.collection(), List.of(target.shard()), transfer.to(), from, to));
  }

  @Override
  public CompletionStage<Void> allKnow(Transfer transfer) {
    return others.awaitCatalog(catalog.state().index(), LONGEST_AGREEMENT);
  }

  @Override
  public CompletionStage<Void> known(Transfer transfer) {
    // The coordinator may begin a transfer before the catalog of its own peer has it.
    return catalog
        .await(transfer.number(), LONGEST_AGREEMENT)
        .thenCompose(_ -> known(transfer, catalog.state().index()));
  }

  private CompletionStage<Void> known(Transfer transfer, long index) {
    var all =
        complete(transfer).stream()
            .map(
                peer ->
                    ask(peer, transfer, new ShardQuestion.Know(index))
                        .<Void>thenApply(_ -> null)
                        .exceptionallyCompose(_ -> lost(transfer, peer))
                        .toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(all);
  }

  /** A peer that cannot be asked may lead writes of which the target does not hear. */
  private CompletionStage<Void> lost(Transfer transfer, PeerId peer) {
    return gateway
        .get()
        .execute(
            new CatalogCommand.SetReplicaStates(
                transfer.replica().collection(),
                List.of(transfer.replica().shard()),
                peer,
                ReplicaState.ACTIVE,
                ReplicaState.DEAD),
            LONGEST_AGREEMENT)
        .thenApply(_ -> null);
  }

  @Override
  public CompletionStage<Void> giveBack(Transfer transfer) {
    return ask(transfer.to(), transfer, new ShardQuestion.Know(catalog.state().index()))
        .thenCompose(
            _ ->
                CompletableFuture.allOf(
                    complete(transfer).stream()
                        .map(peer -> giveBack(transfer, peer).toCompletableFuture())
                        .toArray(CompletableFuture[]::new)));
  }

  private CompletionStage<Void> giveBack(Transfer transfer, PeerId peer) {
    return ask(peer, transfer, new ShardQuestion.Pull(transfer.to().value()))
        .thenCompose(
            answer -> {
              if (((ShardAnswer.Reached) answer).all()) {
                return CompletableFuture.completedFuture(null);
              }
              if (others.joinsPoints(peer)) {
                return joinPoints(transfer, peer);
              }
              LOG.warn("what {} had that peer {} lacks is not in its log any more", transfer, peer);
              return CompletableFuture.completedFuture(null);
            });
  }

  /** Step after step. */
  private CompletionStage<Void> joinPoints(Transfer transfer, PeerId peer) {
    var question = new ShardQuestion.PointJoin(transfer.to().value(), transfer.number());
    return ask(peer, transfer, question)
        .thenCompose(
            answer ->
                ((ShardAnswer.Reached) answer).all()
                    ? CompletableFuture.completedFuture(null)
                    : joinPoints(transfer, peer));
  }

  private CompletionStage<ShardAnswer> ask(
      PeerId peer, Transfer transfer, ShardQuestion.Ask question) {
    return peers.ask(peer, transfer.replica(), question, "Transfer", LONGEST_STEP);
  }

  @Override
  public CompletionStage<Void> open(Transfer transfer) {
    return agree(
        new CatalogCommand.OpenTransfer(transfer.replica().collection(), transfer.number()));
  }

  @Override
  public CompletionStage<Void> close(Transfer transfer) {
    return agree(
        new CatalogCommand.FinishTransfer(transfer.replica().collection(), transfer.number()));
  }

  @Override
  public CompletionStage<Void> replace(Transfer transfer, TransferMethod method) {
    return agree(
        new CatalogCommand.ReplaceTransfer(
            transfer.replica().collection(),
            transfer.number(),
            method == TransferMethod.SNAPSHOT && !others.takeFiles()
                ? TransferMethod.STREAM_RECORDS
                : method));
  }

  @Override
  public CompletionStage<Void> abort(Transfer transfer, String why) {
    return agree(
        new CatalogCommand.AbortTransfer(transfer.replica().collection(), transfer.number(), why));
  }

  private CompletionStage<Void> agree(CatalogCommand command) {
    return gateway.get().execute(command, LONGEST_AGREEMENT).thenApply(_ -> null);
  }
}
