package io.sampo.cluster.placement.operator;

import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.cluster.TransferProgress.Records;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.files.ReplicaFileClient;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports transfer progress from any peer, by tracking start times and querying the source and
 * target. Thread-safe.
 */
public final class TransferProgressTracker {
  /**
   * The timeout for fetching transfer progress from a peer. It is short, so that a dead peer does
   * not delay the report.
   */
  private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(500);

  private final Catalog catalog;
  private final ReplicaRegistry here;
  private final RemoteShardClient others;
  private final PeerId self;
  private final ReplicaFileClient files;
  private final Scheduler scheduler;
  private final Map<Long, Long> startNanos = new ConcurrentHashMap<>();

  public TransferProgressTracker(
      Catalog catalog,
      ReplicaRegistry here,
      RemoteShardClient others,
      ReplicaFileClient files,
      PeerId self,
      Scheduler scheduler) {
    this.catalog = catalog;
    this.here = here;
    this.others = others;
    this.files = files;
    this.self = self;
    this.scheduler = scheduler;
    catalog.listenToCollections(this::follow);
    follow(catalog.state());
  }

  private void follow(CatalogState state) {
    var going = new HashSet<Long>();
    state
        .busyCollections()
        .forEach(entry -> entry.transfers().forEach(transfer -> going.add(transfer.number())));
    going.forEach(number -> startNanos.putIfAbsent(number, scheduler.nanoTime()));
    startNanos.keySet().retainAll(going);
  }

  /**
   * Returns the progress of a collection's transfers, keyed by transfer id. The map is empty for an
   * unknown collection.
   */
  public CompletionStage<Map<Long, TransferProgress>> of(String nameOrAlias) {
    var found = new ConcurrentHashMap<Long, TransferProgress>();
    var asked = new ArrayList<CompletionStage<Void>>();
    for (var entry : catalog.state().resolve(nameOrAlias).stream().toList()) {
      for (var transfer : entry.transfers()) {
        asked.add(progress(entry, transfer).thenAccept(one -> found.put(transfer.number(), one)));
      }
    }
    return Futures.all(asked).thenApply(_ -> Map.copyOf(found));
  }

  private CompletionStage<TransferProgress> progress(
      CollectionEntry entry, TransferEntry transfer) {
    var to = new PeerId(transfer.to());
    var shard = new ShardId(transfer.shard());
    var state = entry.stateAt(to, new ShardId(transfer.target())).orElse(ReplicaState.DEAD);
    long now = scheduler.nanoTime();
    var took = Duration.ofNanos(now - startNanos.getOrDefault(transfer.number(), now));
    if (transfer.method() == TransferMethod.SNAPSHOT) {
      return fileProgress(to, entry.replica(shard))
          .thenApply(fileProgress -> TransferProgress.ofFiles(state, took, fileProgress));
    }
    var records =
        transfer.method() == TransferMethod.STREAM_RECORDS && transfer.toShard() == null
            ? points(to, entry.replica(shard))
                .thenCombine(
                    points(new PeerId(transfer.from()), entry.replica(shard)),
                    (done, all) -> done.flatMap(some -> all.map(of -> new Records(some, of))))
            : CompletableFuture.completedStage(Optional.<Records>empty());
    return records.thenApply(points -> TransferProgress.of(transfer.method(), state, took, points));
  }

  /** Fetches the target's file progress, or empty if it does not respond. */
  private CompletionStage<Optional<FileTransferProgress>> fileProgress(
      PeerId target, ReplicaId replica) {
    return scheduler
        .within(
            REQUEST_TIMEOUT,
            files.progress(target, replica, REQUEST_TIMEOUT).toCompletableFuture().copy())
        .exceptionally(_ -> Optional.empty());
  }

  /** Fetches a replica's point count, or empty if its peer does not respond. */
  private CompletionStage<Optional<Long>> points(PeerId peer, ReplicaId replica) {
    if (peer.equals(self)) {
      return CompletableFuture.completedStage(
          here.find(replica)
              .filter(found -> found.damage().isEmpty())
              .map(found -> found.stats().info().points()));
    }
    return scheduler
        .within(REQUEST_TIMEOUT, others.stats(peer, replica).toCompletableFuture().copy())
        .handle((stats, failure) ->
            failure == null ? Optional.of(stats.points()) : Optional.<Long>empty());
  }
}
