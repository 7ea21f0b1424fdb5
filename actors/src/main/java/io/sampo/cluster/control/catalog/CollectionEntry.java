package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A collection's entry in the catalog.
 *
 * @param uuid the collection's id, which differs if the name is reused
 * @param indexes payload indexes by path
 * @param shards replica states by shard and peer
 * @param keys the shard keys in creation order; empty without custom sharding
 * @param lastKeyed the highest shard id ever assigned to a key; ids are never reused, because
 *     offline peers may still store dropped shards
 * @param resharding the running resharding, or {@code null}
 * @param ring the id of the resharding that produced the hash ring used for writes; 0 if none
 * @param lastResharding the id of the last resharding started, even if aborted; 0 if none
 * @param epochs the fencing tokens by shard; shards without any are omitted
 */
public record CollectionEntry(
    String name,
    UUID uuid,
    CollectionConfig config,
    Map<String, FieldSchema> indexes,
    SortedMap<Integer, Map<Long, ReplicaState>> shards,
    List<TransferEntry> transfers,
    List<ShardKeyEntry> keys,
    int lastKeyed,
    @Nullable ReshardingEntry resharding,
    long ring,
    long lastResharding,
    SortedMap<Integer, ShardEpochs> epochs) {
  public CollectionEntry(
      String name,
      UUID uuid,
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      SortedMap<Integer, Map<Long, ReplicaState>> shards,
      List<TransferEntry> transfers,
      List<ShardKeyEntry> keys,
      int lastKeyed) {
    this(
        name,
        uuid,
        config,
        indexes,
        shards,
        transfers,
        keys,
        lastKeyed,
        null,
        0,
        0,
        new TreeMap<>());
  }

  public CollectionEntry {
    // Metadata from older releases lacks transfers.
    transfers = transfers == null ? List.of() : List.copyOf(transfers);
    // Metadata from older releases lacks shard keys.
    keys = keys == null ? List.of() : List.copyOf(keys);
    indexes = Map.copyOf(indexes);
    var copy = new TreeMap<Integer, Map<Long, ReplicaState>>();
    // Use a sorted map, because the iteration order of Map.copyOf differs between JVMs.
    shards.forEach(
        (shard, replicas) ->
            copy.put(shard, Collections.unmodifiableSortedMap(new TreeMap<>(replicas))));
    shards = Collections.unmodifiableSortedMap(copy);
    // Metadata from older releases lacks epochs.
    var ofShards = epochs == null ? new TreeMap<Integer, ShardEpochs>() : new TreeMap<>(epochs);
    ofShards.keySet().retainAll(copy.keySet());
    epochs = Collections.unmodifiableSortedMap(ofShards);
  }

  public List<ShardId> shardIds() {
    return shards.keySet().stream().map(ShardId::new).toList();
  }

  public ReplicaId replica(ShardId shard) {
    return new ReplicaId(uuid, shard);
  }

  /** Returns the state of a peer's replica of a shard, if it has one. */
  public Optional<ReplicaState> stateAt(PeerId peer, ShardId shard) {
    return Optional.ofNullable(shards.getOrDefault(shard.value(), Map.of()).get(peer.value()));
  }

  public ShardEpochs epochsOf(ShardId shard) {
    return epochs.getOrDefault(shard.value(), ShardEpochs.NONE);
  }

  CollectionEntry withEpochs(int shard, UnaryOperator<ShardEpochs> change) {
    var changed = new TreeMap<>(epochs);
    changed.put(shard, change.apply(epochsOf(new ShardId(shard))));
    return new CollectionEntry(
        name,
        uuid,
        config,
        indexes,
        shards,
        transfers,
        keys,
        lastKeyed,
        resharding,
        ring,
        lastResharding,
        changed);
  }

  /** Returns true if the collection uses custom sharding. */
  public boolean isKeyed() {
    return config.params().shardingMethod() == ShardingMethod.CUSTOM;
  }

  public Optional<ShardKeyEntry> key(ShardKey key) {
    return keys.stream().filter(known -> known.key().equals(key)).findFirst();
  }

  public Optional<ShardKey> keyOf(ShardId shard) {
    return keys.stream()
        .filter(known -> known.shards().contains(shard.value()))
        .map(ShardKeyEntry::key)
        .findFirst();
  }

  /** Adds a shard key together with its shards. */
  CollectionEntry withKey(ShardKey key, Map<Integer, Map<Long, ReplicaState>> added) {
    var all = new TreeMap<>(shards);
    all.putAll(added);
    var more = new ArrayList<>(keys);
    more.add(new ShardKeyEntry(key, List.copyOf(added.keySet())));
    int last = added.keySet().stream().reduce(lastKeyed, Math::max);
    return new CollectionEntry(
        name,
        uuid,
        config,
        indexes,
        all,
        transfers,
        more,
        last,
        resharding,
        ring,
        lastResharding,
        epochs);
  }

  /** Removes a shard key with its shards, transfers and resharding. */
  CollectionEntry withoutKey(ShardKey key) {
    var gone = key(key).map(ShardKeyEntry::shards).orElse(List.of());
    var left = new TreeMap<>(shards);
    left.keySet().removeAll(gone);
    return new CollectionEntry(
        name,
        uuid,
        config,
        indexes,
        left,
        transfers.stream()
            .filter(
                transfer -> !gone.contains(transfer.shard()) && !gone.contains(transfer.target()))
            .toList(),
        keys.stream().filter(known -> !known.key().equals(key)).toList(),
        lastKeyed,
        resharding != null && key.equals(resharding.key()) ? null : resharding,
        ring,
        lastResharding,
        epochs);
  }

  /** Returns a copy with more shards, which belong to the shard key unless that is null. */
  CollectionEntry withAddedShards(
      Map<Integer, Map<Long, ReplicaState>> added, @Nullable ShardKey key) {
    var all = new TreeMap<>(shards);
    all.putAll(added);
    return withShards(
        all,
        keys.stream()
            .map(
                known -> {
                  if (!known.key().equals(key)) {
                    return known;
                  }
                  var more = new ArrayList<>(known.shards());
                  more.addAll(new TreeSet<>(added.keySet()));
                  return new ShardKeyEntry(known.key(), more);
                })
            .toList());
  }

  /** Removes shards and their transfers. */
  CollectionEntry withoutShards(Predicate<Integer> gone) {
    var left = new TreeMap<>(shards);
    left.keySet().removeIf(gone);
    var keysLeft =
        keys.stream()
            .map(
                known ->
                    new ShardKeyEntry(
                        known.key(), known.shards().stream().filter(gone.negate()).toList()))
            .toList();
    return withShards(left, keysLeft)
        .withTransfers(
            transfers.stream()
                .filter(transfer -> !gone.test(transfer.shard()) && !gone.test(transfer.target()))
                .toList());
  }

  private CollectionEntry withShards(
      SortedMap<Integer, Map<Long, ReplicaState>> changed, List<ShardKeyEntry> changedKeys) {
    return new CollectionEntry(
        name,
        uuid,
        isKeyed() ? config : config.withShardNumber(changed.size()),
        indexes,
        changed,
        transfers,
        changedKeys,
        isKeyed() ? Math.max(lastKeyed, changed.lastKey()) : lastKeyed,
        resharding,
        ring,
        lastResharding,
        epochs);
  }

  CollectionEntry withResharding(@Nullable ReshardingEntry changed, long changedRing) {
    return new CollectionEntry(
        name,
        uuid,
        config,
        indexes,
        shards,
        transfers,
        keys,
        lastKeyed,
        changed,
        changedRing,
        changed == null ? lastResharding : changed.number(),
        epochs);
  }

  /** Returns true while resharding or {@code replicate_points} copies points between shards. */
  public boolean movesPoints() {
    return resharding != null
        || transfers.stream().anyMatch(transfer -> transfer.toShard() != null);
  }

  /** Returns true if the shard has an active replica, which holds all acknowledged writes. */
  public boolean hasActive(ShardId shard) {
    return shards.getOrDefault(shard.value(), Map.of()).values().stream()
        .anyMatch(ReplicaState::isActive);
  }

  private CollectionEntry with(
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      SortedMap<Integer, Map<Long, ReplicaState>> shards,
      List<TransferEntry> transfers) {
    return new CollectionEntry(
        name,
        uuid,
        config,
        indexes,
        shards,
        transfers,
        keys,
        lastKeyed,
        resharding,
        ring,
        lastResharding,
        epochs);
  }

  CollectionEntry withConfig(CollectionConfig changed) {
    return with(changed, indexes, shards, transfers);
  }

  CollectionEntry withIndexes(Map<String, FieldSchema> changed) {
    return with(config, changed, shards, transfers);
  }

  CollectionEntry withReplica(int shard, long peer, ReplicaState state) {
    var changed = new TreeMap<>(shards);
    var replicas = new TreeMap<>(changed.getOrDefault(shard, Map.of()));
    replicas.put(peer, state);
    changed.put(shard, replicas);
    return with(config, indexes, changed, transfers);
  }

  /** Returns true if any replica is assigned to the peer. */
  public boolean isOn(long peer) {
    return shards.values().stream().anyMatch(replicas -> replicas.containsKey(peer));
  }

  CollectionEntry withoutReplica(int shard, long peer) {
    var changed = new TreeMap<>(shards);
    var replicas = new TreeMap<>(changed.getOrDefault(shard, Map.of()));
    replicas.remove(peer);
    changed.put(shard, replicas);
    return with(config, indexes, changed, transfers);
  }

  CollectionEntry withTransfers(List<TransferEntry> changed) {
    return with(config, indexes, shards, changed);
  }

  CollectionEntry withoutPeer(long peer) {
    if (!isOn(peer)) {
      return this;
    }
    var changed = new TreeMap<Integer, Map<Long, ReplicaState>>();
    shards.forEach(
        (shard, replicas) -> {
          var left = new TreeMap<>(replicas);
          left.remove(peer);
          changed.put(shard, left);
        });
    var left =
        transfers.stream()
            .filter(transfer -> transfer.from() != peer && transfer.to() != peer)
            .toList();
    return with(config, indexes, changed, left);
  }

  /** Returns the peers that are receiving the shard by full transfer, not by WAL delta. */
  public Set<PeerId> fullTransferTargets(ShardId shard) {
    return transfers.stream()
        .filter(transfer -> transfer.shard() == shard.value() && transfer.toShard() == null)
        .filter(transfer -> transfer.method() != TransferMethod.WAL_DELTA)
        .map(transfer -> new PeerId(transfer.to()))
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns true if a peer other than {@code peer} has an in-sync or Initializing replica of the
   * shard.
   */
  public boolean hasInSyncReplicaElsewhere(PeerId peer, ShardId shard) {
    return hasInSyncReplicaElsewhere(peer, shard, List.of());
  }

  /** As {@link #hasInSyncReplicaElsewhere(PeerId, ShardId)}, ignoring the {@code lost} replicas. */
  public boolean hasInSyncReplicaElsewhere(PeerId peer, ShardId shard, List<PeerId> lost) {
    return shards.getOrDefault(shard.value(), Map.of()).entrySet().stream()
        .filter(replica -> replica.getKey() != peer.value())
        .filter(replica -> !lost.contains(new PeerId(replica.getKey())))
        .map(Map.Entry::getValue)
        .anyMatch(IncarnationRules::isInSync);
  }

  /** Returns true if both entries have the same resharding state. */
  public boolean hasSameReshardingState(CollectionEntry other) {
    return lastResharding == other.lastResharding && Objects.equals(resharding, other.resharding);
  }

  /** Returns true if {@code peer} is receiving a copy of the shard through a running transfer. */
  public boolean isFilled(ShardId shard, PeerId peer) {
    return transfers.stream()
        .anyMatch(
            transfer ->
                transfer.toShard() == null
                    && transfer.shard() == shard.value()
                    && transfer.to() == peer.value());
  }
}
