package io.sampo.cluster.control.membership;

import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterStatus.ConsensusThread;
import io.sampo.cluster.api.cluster.ClusterStatus.RaftInfo;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.membership.MembershipMessages.ReplicaReport;
import io.sampo.cluster.control.membership.MembershipMessages.StatusReport;
import io.sampo.cluster.control.membership.MembershipMessages.StatusRequest;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.cluster.raft.RaftMemberStatus.Role;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerClient.Responses;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVectorSummary;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Serves this peer's status to other peers and fetches theirs. Thread-safe. */
public final class PeerStatusService {
  private static final int LEVEL_OF_REPLICAS = 3;

  private final Dependencies dependencies;
  private volatile Loads loads = new Loads(-1, Map.of(), List.of());

  private volatile Map<PeerId, DiskSpaceReport> disks = Map.of();
  private volatile boolean isStarting = true;

  /** The replica loads that were reported at a catalog index and an activity of each peer. */
  private record Loads(long index, Map<PeerId, Long> activity, List<ReplicaLoadReport> reports) {}

  public record Dependencies(
      RaftGroup group,
      ClusterStateHolder metadata,
      PeerClient client,
      PeerId self,
      String version,
      DiskBudget disk,
      InstantSource clock,
      LongSupplier nanoTime) {}

  public PeerStatusService(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /** Starts reporting this peer's status and its replicas to the peers that ask. */
  public void serve(ReplicaRegistry replicas, Executor executor) {
    dependencies
        .client()
        .serve(
            MembershipMessages.STATUS,
            request -> CompletableFuture.supplyAsync(() -> respond(request, replicas), executor));
  }

  /** Fetches the status of one peer, without details. */
  CompletionStage<StatusReport> ask(MemberId member, Duration limit) {
    return dependencies
        .client()
        .askMember(member.value(), MembershipMessages.STATUS, request(0, false), limit);
  }

  /**
   * Returns true if the member responds, works and follows another leader than this peer. It is
   * asked over this peer's own connection, which may work although the member cannot open one.
   */
  public CompletionStage<Boolean> hasOtherLeader(MemberId member, Duration limit) {
    return ask(member, limit)
        .handle((report, failure) ->
            failure == null
                && report.knowsAsker()
                && report.leader() != null
                && report.leader() != dependencies.self().value());
  }

  /** Records that this peer has become ready. */
  void markStarted() {
    isStarting = false;
  }

  /** Completes with true if the peer responds, and has been ready since its last start. */
  public CompletionStage<Boolean> hasStarted(PeerId peer, Duration limit) {
    return dependencies
        .client()
        .ask(peer, MembershipMessages.STATUS, request(0, false), limit)
        .handle((report, failure) -> failure == null && !report.starting());
  }

  private StatusRequest request(int detailsLevel, boolean loadsOnly) {
    return new StatusRequest(dependencies.group().view().self().value(), detailsLevel, loadsOnly);
  }

  /** Fetches the status of all peers. */
  public CompletionStage<Responses<StatusReport>> all(int detailsLevel, Duration limit) {
    var peers =
        dependencies.metadata().state().peers().known().keySet().stream().map(PeerId::new).toList();
    return dependencies
        .client()
        .askAll(peers, MembershipMessages.STATUS, request(detailsLevel, false), limit);
  }

  /**
   * Fetches replica sizes and search load from all responsive peers. Returns the previous list, and
   * visits no replica, if the catalog is unchanged and no peer has been read from or written to.
   */
  public CompletionStage<List<ReplicaLoadReport>> replicaLoads(Duration limit) {
    long index = dependencies.metadata().catalog().state().index();
    return all(0, limit)
        .thenCompose(statuses -> {
          var activity = new HashMap<PeerId, Long>();
          var found = new HashMap<PeerId, DiskSpaceReport>();
          statuses
              .byPeer()
              .forEach((peer, report) -> {
                activity.put(peer, report.activity());
                if (report.disk() != null) {
                  found.put(peer, report.disk().rounded());
                }
              });
          disks = Map.copyOf(found);
          var last = loads;
          return last.index() == index && last.activity().equals(activity)
              ? CompletableFuture.completedStage(last.reports())
              : fetchLoads(index, activity, limit);
        });
  }

  /** Returns the disks that the last {@link #replicaLoads} found. */
  public Map<PeerId, DiskSpaceReport> disks() {
    return disks;
  }

  private CompletionStage<List<ReplicaLoadReport>> fetchLoads(
      long index, Map<PeerId, Long> activity, Duration limit) {
    var request = request(LEVEL_OF_REPLICAS, true);
    return dependencies
        .client()
        .askAll(activity.keySet(), MembershipMessages.STATUS, request, limit)
        .thenApply(statuses -> {
          var reports =
              statuses.byPeer().entrySet().stream()
                  .sorted(Map.Entry.comparingByKey(ReplicaSet.BY_ID))
                  .flatMap(status -> uses(status.getKey(), status.getValue()).stream())
                  .toList();
          if (statuses.missing().isEmpty()) {
            loads = new Loads(index, activity, reports);
          }
          return reports;
        });
  }

  private List<ReplicaLoadReport> uses(PeerId peer, StatusReport report) {
    var uses = new ArrayList<ReplicaLoadReport>();
    for (var entry : dependencies.metadata().catalog().state().collections().values()) {
      for (var replica : report.replicas().getOrDefault(entry.name(), List.of())) {
        uses.add(
            new ReplicaLoadReport(
                entry.replica(new ShardId(replica.shard())),
                peer,
                replica.vectorsBytes() + replica.payloadsBytes(),
                replica.searchedBytes()));
      }
    }
    return uses;
  }

  public RaftInfo raft() {
    var view = dependencies.group().view();
    boolean ran = view.term() > 0;
    return new RaftInfo(
        view.term(),
        view.commit(),
        Math.max(0, view.commit() - view.applied()),
        view.leader().map(MemberId::peer),
        ran ? Optional.of(role(view.role())) : Optional.empty(),
        view.votes());
  }

  public ConsensusThread thread() {
    var view = dependencies.group().view();
    return switch (view.condition()) {
      case Condition.Working() -> new ConsensusThread.Working(at(view.tickNanos()));
      case Condition.Stopped() -> new ConsensusThread.Stopped();
      case Condition.Failed(var reason, _) -> new ConsensusThread.StoppedWithError(reason);
    };
  }

  private Instant at(long nanos) {
    return dependencies.clock().instant().minusNanos(dependencies.nanoTime().getAsLong() - nanos);
  }

  private static ClusterStatus.Role role(Role role) {
    return switch (role) {
      case LEADER -> ClusterStatus.Role.Leader;
      case CANDIDATE -> ClusterStatus.Role.Candidate;
      case FOLLOWER, LEARNER -> ClusterStatus.Role.Follower;
    };
  }

  private StatusReport respond(StatusRequest request, ReplicaRegistry replicas) {
    var asker = new MemberId(request.asker());
    var peers = dependencies.metadata().state().peers();
    var raft = raft();
    var thread = thread();
    return new StatusReport(
        peers.uriOf(asker).isPresent(),
        peers.lives().getOrDefault(asker.peer().value(), -1),
        dependencies.version(),
        raft.term(),
        raft.commit(),
        raft.commit() - raft.pendingOperations(),
        raft.leader().map(PeerId::value).orElse(null),
        raft.role().map(Enum::name).orElse(null),
        raft.isVoter(),
        thread instanceof ConsensusThread.StoppedWithError(var error) ? error : null,
        thread instanceof ConsensusThread.Stopped,
        thread instanceof ConsensusThread.Working(var lastUpdate) ? lastUpdate.toString() : "",
        request.detailsLevel() >= LEVEL_OF_REPLICAS
            ? reports(replicas, request.loadsOnly())
            : Map.of(),
        peers.wasRemoved(asker) && dependencies.group().view().mayVote(asker::equals),
        replicas.activity(),
        new DiskSpaceReport(dependencies.disk().freeBytes(), dependencies.disk().totalBytes()),
        isStarting);
  }

  private Map<String, List<ReplicaReport>> reports(ReplicaRegistry replicas, boolean loadsOnly) {
    var all = new TreeMap<String, List<ReplicaReport>>();
    Catalog catalog = dependencies.metadata().catalog();
    for (var entry : catalog.state().collections().values()) {
      var mine = new ArrayList<ReplicaReport>();
      for (var shard : entry.shardIds()) {
        var state = entry.stateAt(dependencies.self(), shard);
        var replica = replicas.find(entry.replica(shard)).filter(found -> found.damage().isEmpty());
        if (state.isEmpty() || replica.isEmpty()) {
          continue;
        }
        if (loadsOnly) {
          mine.add(load(shard, state.get(), replica.get()));
        } else {
          var vectors = entry.config().params().vectors().byName().keySet();
          var history =
              VersionVectorSummary.of(entry.uuid(), shard, replica.get().log().versionVector());
          mine.add(
              report(
                  shard,
                  state.get(),
                  vectors,
                  replica.get().stats().info(),
                  replica.get().stats().engine(),
                  history));
        }
      }
      all.put(entry.name(), mine);
    }
    return all;
  }

  /** Builds the part of a replica's status that does not open it. */
  private static ReplicaReport load(ShardId shard, ReplicaState state, ReplicaHandle replica) {
    var info = replica.stats().info();
    return new ReplicaReport(
        shard.value(),
        state.name(),
        info.status().name(),
        0,
        info.vectorBytes(),
        info.payloadBytes(),
        info.points(),
        0,
        Map.of(),
        replica.stats().searchedBytes(),
        null);
  }

  /**
   * Builds the status of one replica.
   *
   * @param vectors the collection's vector names, which are reported even if no point has them
   */
  static ReplicaReport report(
      ShardId shard,
      ReplicaState state,
      Set<String> vectors,
      ShardInfo info,
      ShardStats stats,
      VersionVectorSummary history) {
    var byName = new TreeMap<String, Long>();
    vectors.forEach(name -> byName.put(name, 0L));
    byName.putAll(stats.vectorsByName());
    return new ReplicaReport(
        shard.value(),
        state.name(),
        info.status().name(),
        stats.optimizations().points(),
        stats.vectorBytes(),
        stats.payloadBytes(),
        stats.points(),
        stats.vectors(),
        byName,
        stats.usage().of(Counter.CPU),
        history);
  }
}
