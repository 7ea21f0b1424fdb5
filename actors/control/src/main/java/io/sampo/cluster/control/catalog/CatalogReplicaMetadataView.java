package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.ring.HashRing;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.shard.replication.CommittedShardMetadata;
import io.sampo.shard.replication.ReplicaMetadataView;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives the shard actors read access to the committed replica states in the catalog. */
public record CatalogReplicaMetadataView(Catalog catalog) implements ReplicaMetadataView {
  @Override
  public long index() {
    return catalog.state().index();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a later entry may equal an earlier one
  public BooleanSupplier watch(ReplicaId id) {
    var start = collectionOf(id).orElse(null);
    return () -> collectionOf(id).orElse(null) == start;
  }

  @Override
  public Optional<CommittedShardMetadata> shard(ReplicaId id) {
    return collectionOf(id)
        .map(entry ->
            new CommittedShardMetadata(
                entry.name(),
                replicas(entry.replicas(id.shard())),
                entry.config().params(),
                entry.movesPoints(),
                entry.transfers().stream()
                    .filter(transfer -> transfer.target() == id.shard().value())
                    .map(TransferEntry::number)
                    .collect(Collectors.toUnmodifiableSet()),
                entry.fullTransferTargets(id.shard()),
                entry.epochsOf(id.shard()).incarnation(),
                leader(entry.epochsOf(id.shard())),
                entry.config().settings()));
  }

  @Override
  public boolean hasOthers(ReplicaId id, PeerId self) {
    return collectionOf(id)
        .map(entry -> entry.replicas(id.shard()))
        .filter(states -> states.size() > (states.containsKey(self.value()) ? 1 : 0))
        .isPresent();
  }

  private Optional<CollectionEntry> collectionOf(ReplicaId id) {
    return catalog.state().collection(id.collection());
  }

  private static ShardLeader leader(ShardEpochs epochs) {
    return new ShardLeader(new PeerId(epochs.leader()), epochs.epoch());
  }

  @Override
  public Predicate<PointId> foreign(ReplicaId id) {
    var ring = reshardedRing(id).orElse(null);
    return point -> ring != null && !ring.owner(point).equals(id.shard());
  }

  @Override
  public Predicate<PointId> foreignOrLeaving(ReplicaId id) {
    var entry = collectionOf(id).orElse(null);
    var change = entry == null ? null : entry.resharding();
    if (entry == null
        || change == null
        || !change.stage().mayEnd()
        || !entry.hasShard(id.shard())) {
      return foreign(id);
    }
    boolean keepsChanged = change.up() == change.stage().readsUseNewRing();
    var remaining =
        ReshardingRules.shards(entry, entry.keyOf(id.shard()).orElse(null)).stream()
            .filter(shard -> keepsChanged || !change.changes(shard.value()))
            .toList();
    if (!remaining.contains(id.shard())) {
      return foreign(id); // the shard is deleted as a whole
    }
    var ring = HashRing.of(remaining);
    return point -> !ring.owner(point).equals(id.shard());
  }

  @Override
  public Optional<Filter> foreignFilter(ReplicaId id) {
    return reshardedRing(id).map(ring -> Filter.mustNot(ring.owns(id.shard())));
  }

  private Optional<HashRing> reshardedRing(ReplicaId id) {
    return collectionOf(id)
        .filter(entry -> entry.ring() != 0 || entry.resharding() != null)
        .filter(entry -> entry.hasShard(id.shard()))
        .map(entry -> ring(entry, id.shard()));
  }

  /**
   * Returns the hash ring that decides which points the shard may store. During resharding, this is
   * the old or the new ring, whichever assigns the shard more points.
   */
  private static HashRing ring(CollectionEntry entry, ShardId shard) {
    var change = entry.resharding();
    return HashRing.of(
        ReshardingRules.shards(entry, entry.keyOf(shard).orElse(null)).stream()
            .filter(other ->
                change == null || change.changes(shard.value()) || !change.changes(other.value()))
            .toList());
  }

  @Override
  public Set<PeerId> recovering(UUID collection) {
    return catalog.state().collection(collection).stream()
        .flatMap(CatalogReplicaMetadataView::recovering)
        .map(PeerId::new)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Stream<Long> recovering(CollectionEntry entry) {
    return Stream.concat(
        entry.peersWithDeadReplicas().stream(),
        entry.transfers().stream().filter(TransferEntry::sync).map(TransferEntry::to));
  }

  private static Map<PeerId, ReplicaState> replicas(Map<Long, ReplicaState> byPeer) {
    var replicas = new HashMap<PeerId, ReplicaState>();
    byPeer.forEach((peer, state) -> replicas.put(new PeerId(peer), state));
    return replicas;
  }

  @Override
  public Set<PeerId> listenerNodes() {
    return catalog.state().listeners();
  }

  @Override
  public void listen(Runnable changed) {
    catalog.listen(_ -> changed.run());
  }

  @Override
  public CompletionStage<Void> await(BooleanSupplier condition, Duration limit) {
    return catalog.await(_ -> condition.getAsBoolean(), limit);
  }

  @Override
  public OptionalLong retainedFrom(UUID collection) {
    var state = catalog.state();
    return state
        .collection(collection)
        .map(entry -> StandbyRules.retainedFrom(state, entry))
        .orElse(OptionalLong.empty());
  }
}
