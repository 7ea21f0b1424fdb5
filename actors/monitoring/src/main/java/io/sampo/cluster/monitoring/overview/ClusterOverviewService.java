package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.monitoring.ClusterEvent;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.monitoring.ClusterOverview.Removal;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.api.monitoring.RequestRates;
import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.cluster.data.routing.read.PeerReadLatencyReport;
import io.sampo.cluster.monitoring.diagnostics.SingleFlight;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.TombstoneRetention;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the cluster overview and the request history. Each report takes one request per peer, and
 * concurrent callers share the result.
 */
public final class ClusterOverviewService implements ClusterOverviewApi {
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);
  private static final PeerCall<ReportRequest, PeerStatsReport> REPORT =
      PeerCall.json(PeerRpcService.OVERVIEW, ReportRequest.class, PeerStatsReport.class);
  private static final PeerCall<HistoryRequest, HistoryResponse> HISTORY =
      PeerCall.json(PeerRpcService.REQUEST_HISTORY, HistoryRequest.class, HistoryResponse.class);

  private final Dependencies dependencies;
  private final LocalReplicaStatsCollector local;
  private final SingleFlight<Survey> survey = new SingleFlight<>(this::collectSurvey);
  private final SingleFlight<RequestRates> history = new SingleFlight<>(this::collectHistory);

  /** What all concurrent callers share, whatever their rights. */
  private record Survey(
      CatalogState catalog,
      Set<PeerId> alive,
      Map<PeerId, PeerStatsReport> reports,
      Map<Long, TransferProgress> transfers) {}

  record ReportRequest() {}

  record HistoryRequest(long end) {}

  record HistoryResponse(List<RequestHistory.Sample> samples) {}

  /**
   * The services from which the cluster overview is collected. Reports are built on {@code
   * executor}.
   */
  public record Dependencies(
      PeerId self,
      Catalog catalog,
      ReplicaRegistry replicas,
      ClusterApi cluster,
      ClusterMembershipView peers,
      Supplier<Optional<PeerId>> coordinator,
      Supplier<Optional<Removal>> removal,
      PeerClient queries,
      ClusterEventLog events,
      RequestHistory requests,
      Supplier<PeerResources> resources,
      Supplier<List<PeerReadLatencyReport>> readLatencies,
      Supplier<List<UnusedData>> unusedData,
      Supplier<List<ClusterOverview.Damage>> damage,
      ReplicaLagTracker lags,
      TombstoneRetention tombstones,
      LongSupplier nanoTime,
      Executor executor) {}

  public ClusterOverviewService(Dependencies dependencies) {
    this.dependencies = dependencies;
    local =
        new LocalReplicaStatsCollector(
            dependencies.catalog(),
            dependencies.replicas(),
            dependencies.tombstones(),
            dependencies.nanoTime());
    dependencies.queries().serve(REPORT, _ -> localReport());
    dependencies
        .queries()
        .serve(
            HISTORY,
            request ->
                CompletableFuture.completedStage(
                    new HistoryResponse(dependencies.requests().before(request.end()))));
  }

  @Override
  public CompletionStage<ClusterOverview> overview(Rights rights) {
    long self = dependencies.self().value();
    var removal = dependencies.removal().get();
    var shown = removal.filter(_ -> rights.isGlobal()).orElse(new Removal(List.of()));
    return removal.isEmpty()
        ? survey.run().thenApply(found -> overview(found, rights))
        : CompletableFuture.completedStage(
            new ClusterOverview(self, true, null, null, List.of(), List.of(), shown));
  }

  @Override
  public List<ClusterEvent> events() {
    return dependencies.events().newestFirst();
  }

  @Override
  public CompletionStage<RequestRates> history() {
    return history.run();
  }

  private CompletionStage<RequestRates> collectHistory() {
    long end = dependencies.requests().currentInterval();
    return dependencies
        .queries()
        .askOthers(HISTORY, new HistoryRequest(end), PEER_TIMEOUT)
        .thenApplyAsync(
            remote -> {
              var samples =
                  Stream.concat(
                      dependencies.requests().before(end).stream(),
                      remote.byPeer().values().stream().flatMap(peer -> peer.samples().stream()));
              return RequestRatesBuilder.build(samples, end, remote.missing());
            },
            dependencies.executor());
  }

  private CompletionStage<PeerStatsReport> localReport() {
    return dependencies
        .cluster()
        .ready(Duration.ZERO)
        .thenCombineAsync(
            listenerLags(),
            (isReady, lags) ->
                new PeerStatsReport(
                    dependencies.resources().get(),
                    local.report(),
                    dependencies.readLatencies().get(),
                    dependencies.unusedData().get().stream()
                        .map(PeerStatsReport.Unused::of)
                        .toList(),
                    isReady,
                    lags,
                    dependencies.damage().get().stream().map(PeerStatsReport.Damage::of).toList()),
            dependencies.executor());
  }

  private CompletionStage<List<PeerStatsReport.ListenerLag>> listenerLags() {
    var listeners = dependencies.catalog().state().listeners();
    if (listeners.isEmpty()) {
      return CompletableFuture.completedStage(List.of());
    }
    return dependencies
        .lags()
        .measure()
        .thenApply(lags ->
            lags.stream()
                .filter(lag -> listeners.contains(lag.peer()))
                .map(lag ->
                    new PeerStatsReport.ListenerLag(
                        lag.collection(),
                        lag.shard().value(),
                        lag.peer().value(),
                        lag.operations()))
                .toList());
  }

  private CompletionStage<Survey> collectSurvey() {
    return dependencies
        .queries()
        .askOthers(REPORT, new ReportRequest(), PEER_TIMEOUT)
        .thenCombine(localReport(), this::withOwn)
        .thenCombineAsync(transfers(), this::assemble, dependencies.executor());
  }

  private Map<PeerId, PeerStatsReport> withOwn(
      PeerClient.Responses<PeerStatsReport> remote, PeerStatsReport own) {
    var reports = new HashMap<>(remote.byPeer());
    reports.put(dependencies.self(), own);
    return reports;
  }

  private CompletionStage<Map<Long, TransferProgress>> transfers() {
    var progress = new ConcurrentHashMap<Long, TransferProgress>();
    var pending =
        dependencies.catalog().state().collections().values().stream()
            .filter(entry -> !entry.transfers().isEmpty())
            .map(entry -> dependencies.cluster().collection(entry.name()))
            .map(info -> info.thenAccept(found -> progress.putAll(found.progress())))
            .toList();
    // A collection that was deleted meanwhile must not fail the overview.
    return Futures.all(pending).handle((_, _) -> progress);
  }

  private Survey assemble(
      Map<PeerId, PeerStatsReport> reports, Map<Long, TransferProgress> transfers) {
    return new Survey(
        dependencies.catalog().state(),
        Set.copyOf(dependencies.peers().allowing(PeerUse.CALL)),
        reports,
        transfers);
  }

  private ClusterOverview overview(Survey found, Rights rights) {
    var status = dependencies.cluster().status();
    var leader = status.flatMap(known -> known.raft().leader());
    var coordinator = dependencies.coordinator().get().filter(found.alive()::contains);
    boolean global = rights.isGlobal();
    return new ClusterOverview(
        dependencies.self().value(),
        status.isPresent(),
        global ? leader.map(PeerId::value).orElse(null) : null,
        global ? coordinator.map(PeerId::value).orElse(null) : null,
        global ? peers(found, status) : List.of(),
        collections(found, rights),
        null);
  }

  private List<ClusterOverview.Peer> peers(Survey found, Optional<ClusterStatus> status) {
    var balancer = BalancerState.of(found.catalog().keys());
    var latencies =
        PeerReadLatencyReport.combine(
            found.reports().values().stream().flatMap(report -> report.reads().stream()));
    var peers = new ArrayList<ClusterOverview.Peer>();
    for (var peer : dependencies.peers().known().stream().sorted(ReplicaSet.BY_ID).toList()) {
      var member = status.map(known -> known.peers().get(peer));
      var traits = balancer.traits(peer);
      var reads = latencies.get(peer.value());
      var report = found.reports().get(peer);
      peers.add(
          new ClusterOverview.Peer(
              peer.value(),
              member.map(ClusterStatus.Peer::uri).orElse(null),
              member.map(ClusterStatus.Peer::version).orElse(null),
              traits.zone().isEmpty() ? null : traits.zone(),
              found.alive().contains(peer),
              report == null ? null : report.ready(),
              member.map(ClusterStatus.Peer::voter).orElse(true),
              balancer.draining().contains(peer),
              traits.listener(),
              traits.listener() ? PeerStatsReport.lagOf(peer, found.reports().values()) : null,
              reads == null ? null : reads.nanos() / 1e9,
              reads != null && reads.slow(),
              report == null ? null : report.resources().describe(),
              report == null
                  ? List.of()
                  : report.unused().stream().map(PeerStatsReport.Unused::describe).toList(),
              report == null
                  ? List.of()
                  : report.damage().stream().map(PeerStatsReport.Damage::describe).toList()));
    }
    return peers;
  }

  private List<CollectionOverview> collections(Survey found, Rights rights) {
    var catalog = found.catalog();
    var aliases =
        catalog.aliases().keySet().stream()
            .collect(Collectors.groupingBy(alias -> catalog.aliases().get(alias)));
    return catalog.collections().values().stream()
        .flatMap(entry ->
            new CollectionOverviewBuilder(entry, found.alive(), found.reports())
                .build(
                    rights,
                    aliases.getOrDefault(entry.name(), List.of()),
                    found.transfers(),
                    local.reshardingTime(entry)))
        .toList();
  }
}
