package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.cluster.data.salvage.SalvageCalls;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks the peers for their answer about a copy, and answers their questions. A failure or a silent
 * peer makes the answer unknown. Thread-safe; a question may block on the disk.
 */
final class CopyProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The copies of one resharding share an answer about their heirs for this long. */
  private static final Duration HEIRS_VALIDITY = Duration.ofMillis(500);

  /** A verification reads a whole shard. */
  private static final Backoff VERIFICATIONS =
      new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(30));

  static final PeerCall<Question, Holding> HOLDING =
      PeerCall.named(
              PeerRpcService.SALVAGE,
              "holding",
              CatalogCodec.newMapper(),
              Question.class,
              Holding.class)
          .since(PeerProtocolVersions.RELEASE_0_7);

  /** Asks for a peer's {@link Holding}, once it has at least this catalog index. */
  record Question(ReplicaId id, long index) {}

  private record Verification(int attempts, long nextNanos) {}

  private final Custody.Dependencies dependencies;
  private final InSyncReplicaProbe inSync;
  private final CopyRecords records;
  private final Map<List<ReplicaId>, CompletionStage<Answer>> heirs = new ConcurrentHashMap<>();
  private final Map<ReplicaId, Verification> verifications = new ConcurrentHashMap<>();

  CopyProbe(Custody.Dependencies dependencies) {
    this.dependencies = dependencies;
    inSync = dependencies.probe();
    records = dependencies.records();
    dependencies
        .calls()
        .serve(
            HOLDING,
            question ->
                CompletableFuture.supplyAsync(() -> holding(question), dependencies.blocking()));
  }

  /** Asks whether an in-sync replica elsewhere holds the shard of one that cannot serve. */
  CompletionStage<Answer> askSource(ReplicaId id) {
    return inSync.held(id, 0).thenApply(held -> held.isEmpty() ? Answer.UNKNOWN : Answer.HELD);
  }

  /**
   * Asks about a dropped replica that no in-sync one has confirmed, whether it is the last copy.
   */
  CompletionStage<Answer> askAllPeers(ReplicaId id) {
    var own = inSync.replicas().findOpen(id);
    if (own.isEmpty()) {
      return CompletableFuture.completedFuture(Answer.UNKNOWN);
    }
    var members = inSync.peers().known();
    // The shard's own peers are queried first, because their responses usually suffice.
    return isLost(id)
        .thenCompose(isLost ->
            !isLost
                ? CompletableFuture.completedFuture(Answer.UNKNOWN)
                : holdings(members, id)
                    .thenApply(heard ->
                        Holding.isNewest(own.get().log().versionVector(), members, heard)
                            ? Answer.NEWEST
                            : Answer.LOST));
  }

  /** Asks whether the shards that took a copy's points in a resharding still have them. */
  CompletionStage<Answer> askHeirs(List<ReplicaId> shards) {
    var answer = new CompletableFuture<Answer>();
    var shared = heirs.putIfAbsent(shards, answer);
    if (shared != null) {
      return shared;
    }
    Futures.results(shards.stream().map(id -> askHeir(id).toCompletableFuture()).toList())
        .whenComplete((all, failure) -> {
          dependencies.scheduler().later(HEIRS_VALIDITY, () -> heirs.remove(shards));
          answer.complete(failure == null ? Answer.ofHeirs(all) : Answer.UNKNOWN);
        });
    return answer;
  }

  /**
   * Asks whether the shard of a copy in {@code resharded/} has its writes. It may not if the copy
   * is from a history that the cluster has lost.
   */
  CompletionStage<Answer> askOwnShard(Copy copy) {
    var id = copy.known().id();
    var own =
        HandOver.acknowledged(
            inSync.catalog().get(), id, dependencies.contents().operationsIn(copy.folder()));
    return localInSync(id, ReplicaState::isActive)
        .<CompletionStage<List<VersionVector>>>map(
            local -> CompletableFuture.completedFuture(List.of(local.log().versionVector())))
        .orElseGet(() -> inSync.confirmed(id))
        .thenApply(held -> Answer.ofReplicas(held, own));
  }

  private CompletionStage<Answer> askHeir(ReplicaId id) {
    if (localInSync(id, ReplicaState::isActive).isPresent()) {
      return CompletableFuture.completedFuture(Answer.COVERED);
    }
    return inSync
        .confirmed(id)
        .thenCompose(held ->
            held.isEmpty()
                ? isLost(id).thenApply(isLost -> isLost ? Answer.LOST : Answer.UNKNOWN)
                : CompletableFuture.completedFuture(Answer.COVERED));
  }

  /**
   * Asks whether a verified replica has the writes of a copy in {@code replaced/}. The local one
   * counts once it is in sync, since its transfer has verified all that it received. Another one is
   * asked to verify its files if this peer no longer has the shard, or needs the space.
   */
  CompletionStage<Answer> askVerified(Copy copy) {
    var id = copy.known().id();
    var catalog = inSync.catalog().get();
    var contents = dependencies.contents();
    Function<VersionVector, Answer> compare =
        verified -> {
          verifications.remove(id);
          var own = HandOver.acknowledged(catalog, id, contents.operationsIn(copy.folder()));
          return verified.covers(own) ? Answer.COVERED : Answer.HELD;
        };
    var local = localInSync(id, ReplicaState::holdsData);
    if (local.isPresent()) {
      return CompletableFuture.completedFuture(compare.apply(local.get().log().versionVector()));
    }
    var holders = inSync.holders(id).stream().filter(dependencies.calls()::canAsk).toList();
    long nowNanos = dependencies.scheduler().nanoTime();
    var last = verifications.getOrDefault(id, new Verification(0, nowNanos));
    if (holders.isEmpty()
        || nowNanos - last.nextNanos() < 0
        || (catalog.stateAt(inSync.self(), id).isPresent()
            && dependencies.space().claim(DiskBudget.Use.BULK, 0)
                > contents.bytesIn(copy.folder()))) {
      return CompletableFuture.completedFuture(Answer.UNKNOWN);
    }
    int attempts = last.attempts() + 1;
    verifications.put(
        id, new Verification(attempts, nowNanos + VERIFICATIONS.after(attempts).toNanos()));
    return SalvageCalls.verify(dependencies.calls(), holders.get(attempts % holders.size()), id)
        .handleAsync(
            (verified, failure) -> failure == null ? compare.apply(verified) : Answer.UNKNOWN,
            dependencies.executor());
  }

  private Optional<ReplicaHandle> localInSync(ReplicaId id, Predicate<ReplicaState> states) {
    return inSync
        .catalog()
        .get()
        .stateAt(inSync.self(), id)
        .filter(states)
        .flatMap(_ -> inSync.replicas().findOpen(id));
  }

  private CompletionStage<Boolean> isLost(ReplicaId id) {
    var entry = inSync.catalog().get().collection(id.collection()).orElse(null);
    return entry == null
        ? CompletableFuture.completedFuture(false)
        : holdings(entry.holders(id.shard(), IncarnationRules::isInSync).toList(), id)
            .thenApply(heard -> Holding.isLost(entry, id.shard(), heard));
  }

  private CompletionStage<Map<PeerId, Holding>> holdings(List<PeerId> peers, ReplicaId id) {
    var calls = dependencies.calls();
    var question = new Question(id, inSync.catalog().get().index());
    return calls
        .askAll(peers.stream().filter(calls::canAsk).toList(), HOLDING, question, TIMEOUT)
        .thenApply(PeerClient.Responses::byPeer);
  }

  /** Throws unless this peer knows all that it has of the shard. Blocks. */
  private Holding holding(Question question) {
    var id = question.id();
    var catalog = inSync.catalog().get();
    var entry = catalog.collection(id.collection()).orElse(null);
    if (entry == null || catalog.index() < question.index()) {
      throw RejectedException.shardUnavailable("this peer has other metadata");
    }
    var live = records.read(dependencies.folders().of(entry, id.shard()), Place.COLLECTIONS);
    long earliest = entry.epochsOf(id.shard()).minIncarnation(inSync.self());
    var operations =
        Stream.concat(live.stream(), records.listSetAside().filter(copy -> copy.isOf(id)))
            .filter(copy ->
                copy.record() == null
                    || (copy.isOf(id)
                        && copy.known().isShardOf(entry)
                        && copy.known().incarnation() >= earliest))
            .map(copy -> operationsOf(copy, id))
            .reduce(VersionVector.NONE, VersionVector::with);
    return Holding.of(
        inSync.replicas().isRolledBack(id) && !inSync.replicas().isDiverged(id), operations);
  }

  private VersionVector operationsOf(Copy copy, ReplicaId id) {
    var contents = dependencies.contents();
    if (copy.record() == null || contents.lacksManifest(copy.folder())) {
      throw RejectedException.shardUnavailable("this peer's copy is damaged");
    }
    if (copy.place() != Place.COLLECTIONS) {
      return contents.operationsIn(copy.folder());
    }
    return inSync
        .replicas()
        .findOpen(id)
        .map(replica -> replica.log().versionVector())
        .orElseGet(() -> contents.stateOf(id, copy.folder()).versionVector());
  }
}
