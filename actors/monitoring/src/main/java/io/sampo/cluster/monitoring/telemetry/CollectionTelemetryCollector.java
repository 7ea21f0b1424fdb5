package io.sampo.cluster.monitoring.telemetry;

import io.sampo.cluster.api.backup.SnapshotCounts;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Local;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Remote;
import io.sampo.cluster.api.monitoring.CollectionTelemetry.Shard;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVectorSummary;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Collects collection telemetry on this peer, with details for its local replicas. Thread-safe.
 *
 * @param management computes the statistics of replicas
 */
public record CollectionTelemetryCollector(
    PeerId self,
    Catalog catalog,
    ReplicaRegistry replicas,
    RemoteCallMetricsRecorder calls,
    CollectionLoadTimes openings,
    SnapshotCounts.Source snapshots,
    Executor management) {

  public int collectionCount() {
    return catalog.state().collections().size();
  }

  /** Returns true if a collection or alias with this name exists. */
  public boolean exists(String nameOrAlias) {
    return catalog.state().resolve(nameOrAlias).isPresent();
  }

  /** Returns the telemetry of all collections, sorted by name. */
  public CompletionStage<List<CollectionTelemetry>> collections() {
    return CompletableFuture.supplyAsync(this::read, management);
  }

  private List<CollectionTelemetry> read() {
    var entries = catalog.state().collections().values();
    var existing = new HashSet<Object>();
    entries.forEach(entry -> entry.shardIds().forEach(id -> existing.add(entry.replica(id))));
    calls.retainOnly(existing::contains);
    snapshots.retainOnly(catalog.state().collections().keySet());
    return entries.stream()
        .sorted(Comparator.comparing(CollectionEntry::name))
        .map(this::collection)
        .toList();
  }

  private CollectionTelemetry collection(CollectionEntry entry) {
    return new CollectionTelemetry(
        entry.name(),
        entry.config(),
        openings.of(entry.uuid()),
        entry.shardIds().stream().map(shard -> shard(entry, shard)).toList(),
        entry.transfers().stream()
            .map(TransferEntry::info)
            .sorted(Comparator.comparingInt(TransferInfo::shardId))
            .toList(),
        snapshots.of(entry.name()),
        entry.resharding() == null ? null : resharding(entry.resharding()));
  }

  private static CollectionTelemetry.Resharding resharding(ReshardingEntry change) {
    var stage =
        change.stage().readsUseNewRing() ? change.stage() : ReshardingStage.MIGRATING_POINTS;
    return new CollectionTelemetry.Resharding(
        change.info(), stage.name().toLowerCase(Locale.ROOT), change.rollsBack());
  }

  private Shard shard(CollectionEntry entry, ShardId id) {
    Map<Long, ReplicaState> states = entry.replicas(id);
    var remote = new ArrayList<Remote>();
    for (var peer : states.keySet().stream().sorted().map(PeerId::new).toList()) {
      if (!peer.equals(self)) {
        var made = calls.calls(peer, entry.replica(id));
        remote.add(new Remote(peer, made.searches(), made.updates()));
      }
    }
    var local =
        states.containsKey(self.value())
            ? replicas
                .find(entry.replica(id))
                .filter(replica -> replica.damage().isEmpty())
                .map(replica -> local(entry, id, replica))
            : Optional.<Local>empty();
    return new Shard(
        id.value(), entry.keyOf(id).orElse(null), local, remote, new TreeMap<>(states));
  }

  private static Local local(CollectionEntry entry, ShardId id, ReplicaHandle replica) {
    return new Local(
        replica.stats().info(),
        replica.stats().engine(),
        replica.stats().pendingUpdates(),
        replica.log().lastOperation(),
        VersionVectorSummary.of(entry.uuid(), id, replica.log().versionVector()));
  }
}
