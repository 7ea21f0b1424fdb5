package io.sampo.cluster.placement.operator;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterStatus.ConsensusThread;
import io.sampo.cluster.api.cluster.ClusterStatus.RaftInfo;
import io.sampo.cluster.api.cluster.ClusterTelemetry;
import io.sampo.cluster.api.cluster.ClusterTelemetry.Details;
import io.sampo.cluster.api.cluster.ClusterTelemetry.Peer;
import io.sampo.cluster.api.cluster.ClusterTelemetry.Replica;
import io.sampo.cluster.api.cluster.ClusterTelemetry.Shard;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.RaftSendFailureStats;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.VolumeRules;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.membership.MembershipMessages.StatusReport;
import io.sampo.cluster.control.membership.PeerStatusService;
import io.sampo.cluster.control.membership.ReadinessCheck;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerClient.Responses;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the cluster API in distributed mode.
 *
 * @param sendFailures has Raft failures by peer URI
 * @param isFeatureKey selects the metadata keys in which other features store their state
 */
public record DistributedClusterApi(
    PeerId self,
    RaftGroup group,
    ClusterStateHolder holder,
    MetadataCommandClient commands,
    PeerStatusService statuses,
    ReadinessCheck readiness,
    CollectionClusterInfoProvider report,
    Balancer balancer,
    PeerRemover remover,
    TransferProgressTracker transfers,
    Supplier<Map<String, RaftSendFailureStats>> sendFailures,
    Predicate<String> isFeatureKey)
    implements ClusterApi {
  private static final Duration TELEMETRY_TIMEOUT = Duration.ofSeconds(10);
  private static final int LEVEL_OF_REPLICAS = 3;

  @Override
  public Optional<ClusterStatus> status() {
    var voters = group.view().voters();
    var peers = new TreeMap<PeerId, ClusterStatus.Peer>(ReplicaSet.BY_ID);
    holder
        .state()
        .peers()
        .known()
        .forEach((peer, known) ->
            peers.put(
                new PeerId(peer),
                new ClusterStatus.Peer(
                    known.uri() + "/", known.version(), voters.contains(known.memberId()))));
    var failures = new HashMap<String, RaftSendFailureStats>();
    sendFailures.get().forEach((uri, failed) -> failures.put(uri + "/", failed));
    return Optional.of(
        new ClusterStatus(self, peers, statuses.raft(), statuses.thread(), failures));
  }

  @Override
  public CompletionStage<Boolean> recover() {
    if (group.view().leader().isEmpty()) {
      return RejectedException.failed(
          new Rejection.Unavailable("no leader is known that could give a snapshot"));
    }
    return group.snapshot().handle((_, _) -> true);
  }

  @Override
  public CompletionStage<Boolean> removePeer(
      PeerId peer, boolean force, @Nullable Duration timeout) {
    return remover.remove(peer, force, timeout);
  }

  @Override
  public CompletionStage<Boolean> drainPeer(PeerId peer, @Nullable Duration timeout) {
    return remover.drain(peer, timeout);
  }

  @Override
  public CompletionStage<Boolean> cancelDrain(PeerId peer) {
    return balancer.cancelDrain(peer);
  }

  @Override
  public CompletionStage<BalanceReport> plan() {
    return balancer.report();
  }

  @Override
  public CompletionStage<Boolean> balance(@Nullable BalanceMode auto) {
    return balancer.change(auto);
  }

  @Override
  public List<String> metadataKeys() {
    return holder.catalog().state().keys().keySet().stream()
        .filter(key -> !isInternal(key))
        .toList();
  }

  private boolean isInternal(String key) {
    return key.equals(CatalogState.QUOTAS_KEY)
        || BalancerState.isOwn(key)
        || StandbyKey.isOwn(key)
        || VolumeRules.isOwn(key)
        || isFeatureKey.test(key);
  }

  @Override
  public Optional<String> metadata(String key) {
    return Optional.ofNullable(holder.catalog().state().keys().get(key));
  }

  @Override
  public CompletionStage<Boolean> putMetadata(
      String key, @Nullable String json, boolean wait, @Nullable Duration timeout) {
    var value = json == null || json.strip().equals("null") ? null : json;
    // A client may still delete a key of its own that it stored here with an earlier release.
    if (CatalogState.isReservedKey(key) && (value != null || isInternal(key))) {
      return RejectedException.failed(
          new Rejection.BadRequest(
              ("Metadata keys that start with `%s` are reserved for the server. To change its"
                      + " state, use /cluster/plan, /cluster/peer, /quotas or /backups/schedules")
                  .formatted(CatalogState.RESERVED_PREFIX)));
    }
    var done = commands.execute(new CatalogCommand.SetKey(key, value), timeout);
    if (!wait) {
      return CompletableFuture.completedFuture(true);
    }
    return done.exceptionallyCompose(failure ->
        Futures.cause(failure) instanceof RejectedException rejected
                && rejected.rejection() instanceof Rejection.Internal
            ? RejectedException.failed(
                new Rejection.Internal(
                    "Failed to propose and confirm metadata update operation through"
                        + " consensus: "
                        + rejected.rejection().text()))
            : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletionStage<ClusterTelemetry> telemetry(int detailsLevel, @Nullable Duration timeout) {
    return statuses
        .all(detailsLevel, Objects.requireNonNullElse(timeout, TELEMETRY_TIMEOUT))
        .thenApply(reports -> merge(reports, detailsLevel));
  }

  private ClusterTelemetry merge(Responses<StatusReport> responses, int detailsLevel) {
    var reports = new TreeMap<PeerId, StatusReport>(ReplicaSet.BY_ID);
    reports.putAll(responses.byPeer());
    var peers = new TreeMap<PeerId, Peer>(ReplicaSet.BY_ID);
    reports.forEach(
        (peer, report) -> peers.put(peer, new Peer(uriOf(peer), Optional.of(details(report)))));
    responses.missing().forEach(peer -> peers.put(peer, new Peer(uriOf(peer), Optional.empty())));
    var collections = new TreeMap<String, List<Shard>>();
    for (var entry : holder.catalog().state().collections().values()) {
      var shards = new ArrayList<Shard>();
      if (detailsLevel >= LEVEL_OF_REPLICAS) {
        for (var shard : entry.shardIds()) {
          shards.add(
              new Shard(
                  shard.value(),
                  entry.keyOf(shard).orElse(null),
                  replicas(entry.name(), shard.value(), reports)));
        }
      }
      collections.put(entry.name(), shards);
    }
    return new ClusterTelemetry(collections, peers);
  }

  private String uriOf(PeerId peer) {
    return holder.state().peers().of(peer).map(known -> known.uri() + "/").orElse("");
  }

  private static List<Replica> replicas(
      String collection, int shard, Map<PeerId, StatusReport> reports) {
    var replicas = new ArrayList<Replica>();
    reports.forEach((peer, report) ->
        report.replicas().getOrDefault(collection, List.of()).stream()
            .filter(replica -> replica.shard() == shard)
            .map(replica ->
                new Replica(
                    peer,
                    ReplicaState.valueOf(replica.state()),
                    replica.status().toLowerCase(Locale.ROOT),
                    replica.optimizedPoints(),
                    replica.vectorsBytes(),
                    replica.payloadsBytes(),
                    replica.points(),
                    replica.vectors(),
                    replica.vectorsByName(),
                    replica.history()))
            .forEach(replicas::add));
    return replicas;
  }

  private static Details details(StatusReport report) {
    var raft =
        new RaftInfo(
            report.term(),
            report.commit(),
            report.commit() - report.applied(),
            Optional.ofNullable(report.leader()).map(PeerId::new),
            Optional.ofNullable(report.role()).map(ClusterStatus.Role::valueOf),
            report.voter());
    var thread =
        report.error() != null
            ? new ConsensusThread.StoppedWithError(report.error())
            : report.stopped()
                ? new ConsensusThread.Stopped()
                : new ConsensusThread.Working(Instant.parse(report.lastUpdate()));
    return new Details(report.version(), raft, thread);
  }

  @Override
  public CompletionStage<Map<Integer, Digest>> digests(String collection) {
    return report.digests(collection);
  }

  @Override
  public CompletionStage<CollectionClusterInfo> collection(String collection) {
    return report
        .of(collection)
        .thenCompose(found ->
            found.transfers().isEmpty()
                ? CompletableFuture.completedStage(found)
                : transfers.of(collection).thenApply(found::with));
  }

  @Override
  public CompletionStage<Boolean> ready(Duration longest) {
    return readiness.within(longest);
  }
}
