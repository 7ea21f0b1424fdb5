package io.sampo.cluster.monitoring.diagnostics;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.SchedulesApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.cluster.data.recall.RecallSampler;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Collects the {@link NodeHealth} report. An unresponsive peer delays the report by about a second
 * but never fails it. Concurrent callers share one result, so that parallel metrics scrapes send no
 * extra requests to other peers. Thread-safe.
 */
public final class NodeHealthProbe {
  private final Dependencies dependencies;
  private final SingleFlight<NodeHealth> probe = new SingleFlight<>(this::collect);

  /**
   * The services from which the health report is collected. The report is built on {@code
   * executor}.
   */
  public record Dependencies(
      PeerId self,
      Catalog catalog,
      ReplicaRegistry replicas,
      ClusterApi cluster,
      ClusterMembershipView peers,
      Supplier<List<Issue.PeerFault>> faults,
      ReplicaLagTracker lag,
      SchedulesApi schedules,
      ArchivesApi archives,
      RecallSampler recall,
      Executor executor) {}

  public NodeHealthProbe(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  public CompletionStage<NodeHealth> probe() {
    return probe.run();
  }

  private CompletableFuture<NodeHealth> collect() {
    var status = dependencies.cluster().status();
    var ready = dependencies.cluster().ready(Duration.ZERO).toCompletableFuture();
    var lags =
        status.isPresent()
            ? dependencies.lag().measure().toCompletableFuture()
            : CompletableFuture.completedFuture(List.<ReplicaLagTracker.Lag>of());
    var transfers = transfers();
    return CompletableFuture.allOf(ready, lags, transfers)
        .thenApplyAsync(
            _ ->
                new NodeHealth(
                    ready.join(),
                    status,
                    Set.copyOf(dependencies.peers().allowing(PeerUse.CALL)),
                    dependencies.peers().clockSkews().size(),
                    dependencies.faults().get(),
                    damagedReplicas(),
                    lags.join(),
                    transfers.join(),
                    dependencies.schedules().list(),
                    dependencies.archives().localStatus(),
                    dependencies.recall().reports()),
            dependencies.executor());
  }

  private long damagedReplicas() {
    return dependencies.catalog().state().collections().values().stream()
        .flatMap(entry -> entry.shardIds().stream().map(entry::replica))
        .filter(id -> dependencies.replicas().find(id).flatMap(ReplicaStatus::damage).isPresent())
        .count();
  }

  private CompletableFuture<List<NodeHealth.RunningTransfer>> transfers() {
    var pending =
        dependencies.catalog().state().collections().values().stream()
            .filter(entry ->
                entry.transfers().stream().map(TransferEntry::info).anyMatch(this::isOutgoing))
            .map(entry -> transfers(entry.name()))
            .toList();
    return Futures.results(pending).thenApply(all -> all.stream().flatMap(List::stream).toList());
  }

  private CompletionStage<List<NodeHealth.RunningTransfer>> transfers(String collection) {
    return dependencies
        .cluster()
        .collection(collection)
        .thenApply(info -> outgoing(collection, info))
        .exceptionally(_ -> List.of()); // the collection was deleted meanwhile
  }

  private List<NodeHealth.RunningTransfer> outgoing(String collection, CollectionClusterInfo info) {
    var outgoing = new ArrayList<NodeHealth.RunningTransfer>();
    for (var transfer : info.transfers()) {
      var progress = info.progress().get(transfer.number());
      if (progress != null && isOutgoing(transfer)) {
        outgoing.add(new NodeHealth.RunningTransfer(collection, transfer, progress));
      }
    }
    return outgoing;
  }

  private boolean isOutgoing(TransferInfo transfer) {
    return transfer.from() == dependencies.self().value();
  }
}
