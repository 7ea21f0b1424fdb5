package io.sampo.cluster.data.write;

import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.RequestId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks shards whether an earlier attempt of an update with an idempotency key has reached them. It
 * writes nothing. Thread-safe.
 */
public record RepetitionFinder(
    RoutingTable routes, PeerId self, ReplicaRegistry replicas, RemoteShardClient others) {
  private static final Rejection UNKNOWN =
      new Rejection.ShardUnavailable(
          "the update fails a check, and a shard cannot tell whether an earlier attempt has run");

  /** Returns true if a shard has the update's receipt. Fails if one that might cannot be asked. */
  public CompletionStage<Boolean> isRepeated(String collection, String key, UpdateRequest update) {
    return find(collection, update, RequestIds.of(key, update));
  }

  /** Like {@link #isRepeated}, for a batch. */
  public CompletionStage<Boolean> isRepeatedBatch(
      String collection, String key, List<UpdateRequest> batch) {
    if (batch.isEmpty()) {
      return CompletableFuture.completedStage(false);
    }
    return find(collection, batch.getFirst(), RequestIds.ofBatch(key, batch));
  }

  private CompletionStage<Boolean> find(String collection, UpdateRequest update, RequestId id) {
    var responses =
        shards(collection, update).stream()
            .map(shard ->
                routes.router(shard).readers().stream().map(peer -> has(peer, shard, id)).toList())
            .toList();
    var all = responses.stream().flatMap(List::stream).toList();
    return Futures.all(all)
        .handle((_, _) -> {
          if (all.stream().anyMatch(one -> !one.isCompletedExceptionally() && one.join())) {
            return true;
          }
          if (responses.stream()
              .anyMatch(
                  shard -> shard.stream().allMatch(CompletableFuture::isCompletedExceptionally))) {
            throw new RejectedException(UNKNOWN);
          }
          return false;
        });
  }

  private List<ReplicaId> shards(String collection, UpdateRequest update) {
    try {
      var target = routes.of(collection);
      return target.writers(update.shardKey()).stream()
          .flatMap(ring -> UpdateSplitter.split(ring, update).keySet().stream())
          .map(target.entry()::replica)
          .toList();
    } catch (RejectedException _) {
      return List.of(); // no shard can have run it
    }
  }

  private CompletableFuture<Boolean> has(PeerId peer, ReplicaId shard, RequestId id) {
    return CompletableFuture.completedFuture(peer)
        .thenCompose(_ ->
            peer.equals(self)
                ? replicas
                    .find(shard)
                    .orElseThrow()
                    .log()
                    .fsmState()
                    .thenApply(state -> state.receipts().of(id))
                : others.receipts(peer, shard, id))
        .thenApply(receipts ->
            receipts.stream()
                .map(receipt -> receipt.id().request())
                .anyMatch(known -> known.matches(id) && known.hasSameUpdate(id)));
  }
}
