package io.sampo.cluster.control.membership;

import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.CollectionClusterInfo.LocalShard;
import io.sampo.cluster.api.cluster.CollectionClusterInfo.RemoteShard;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reports a collection's replicas from the catalog, with statistics for the local ones.
 *
 * @param replicas the local replicas; one that is not open reports zero points
 * @param management the executor that collects statistics
 * @param reads the executor that reads points for digests
 */
public record CollectionClusterInfoProvider(
    Catalog catalog, ReplicaRegistry replicas, PeerId self, Executor management, Executor reads) {
  private static final Duration DIGEST_TIMEOUT = Duration.ofMinutes(5);

  /** Returns the cluster info of a collection or alias, or fails with a not-found error. */
  public CompletionStage<CollectionClusterInfo> of(String nameOrAlias) {
    return CompletableFuture.supplyAsync(
        () -> of(catalog.state().require(nameOrAlias)), management);
  }

  private CollectionClusterInfo of(CollectionEntry entry) {
    List<LocalShard> local = new ArrayList<>();
    List<RemoteShard> remote = new ArrayList<>();
    for (var shard : entry.shardIds()) {
      var key = entry.keyOf(shard).orElse(null);
      entry
          .replicas(shard)
          .forEach((peer, state) -> {
            if (peer == self.value()) {
              local.add(new LocalShard(shard.value(), key, points(entry, shard), state));
            } else {
              remote.add(new RemoteShard(shard.value(), key, new PeerId(peer), state));
            }
          });
    }
    var transfers =
        entry.transfers().stream()
            .map(TransferEntry::info)
            .sorted(Comparator.comparingInt(TransferInfo::shardId))
            .toList();
    var change = entry.resharding();
    return new CollectionClusterInfo(
        self,
        entry.shards().size(),
        local,
        remote,
        transfers,
        Map.of(),
        change == null || change.rollsBack() ? null : change.info(),
        change != null && change.rollsBack() ? change.info() : null);
  }

  /** Returns a hash of the points of each local shard; fails if the collection does not exist. */
  public CompletionStage<Map<Integer, Digest>> digests(String nameOrAlias) {
    return CompletableFuture.supplyAsync(
        () -> digests(catalog.state().require(nameOrAlias)), reads);
  }

  private Map<Integer, Digest> digests(CollectionEntry entry) {
    var digests = new TreeMap<Integer, Digest>();
    for (var shard : entry.shardIds()) {
      replicas
          .findOpen(entry.replica(shard))
          // A replica that has moved away is retained for a while, but gets no more writes.
          .filter(_ -> entry.stateAt(self, shard).isPresent())
          .ifPresent(replica ->
              digests.put(
                  shard.value(),
                  replica
                      .reads()
                      .data()
                      .readSync(
                          new ShardReadRequest.ComputeDigest(),
                          Deadline.in("Digest", DIGEST_TIMEOUT))));
    }
    return digests;
  }

  private long points(CollectionEntry entry, ShardId shard) {
    return replicas
        .find(entry.replica(shard))
        .filter(replica -> replica.damage().isEmpty())
        .map(replica -> replica.stats().info().points())
        .orElse(0L);
  }
}
