package io.sampo.cluster.catalog;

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
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A collection as all peers know it.
 *
 * @param uuid identity of this life of the collection
 * @param indexes payload indexes by path
 * @param shards replicas by shard and peer
 * @param transfers those that go on
 * @param keys shard keys in the order in which they were made; none without custom sharding
 * @param lastKeyed the highest number that a shard of a key ever had; none is given twice, as peers
 *     that were away may still hold what was dropped
 * @param resharding the change of the number of shards that goes on; {@code null} = none does
 * @param ring the number of the resharding that led to the shards among which writes are divided
 *     now; 0 = those that the collection or its keys began with
 * @param lastResharding the number of the last one that began, also if it was given up; 0 = none
 */
public record CollectionEntry(
    String name,
    UUID uuid,
    CollectionConfig config,
    Map<String, FieldSchema> indexes,
    SortedMap<Integer, Map<Long, ReplicaState>> shards,
    List<TransferEntry> transfers,
    List<KeyEntry> keys,
    int lastKeyed,
    @Nullable ReshardingEntry resharding,
    long ring,
    long lastResharding) {
  /** Without what came with resharding. */
  public CollectionEntry(
      String name,
      UUID uuid,
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      SortedMap<Integer, Map<Long, ReplicaState>> shards,
      List<TransferEntry> transfers,
      List<KeyEntry> keys,
      int lastKeyed) {
    this(name, uuid, config, indexes, shards, transfers, keys, lastKeyed, null, 0, 0);
  }

  public CollectionEntry {
    // Metadata of builds without transfers have none.
    transfers = transfers == null ? List.of() : List.copyOf(transfers);
    // Nor have metadata of builds without shard keys any.
    keys = keys == null ? List.of() : List.copyOf(keys);
    indexes = Map.copyOf(indexes);
    var copy = new TreeMap<Integer, Map<Long, ReplicaState>>();
    // Sorted, since the order of Map.copyOf changes from one JVM to the next.
    shards.forEach(
        (shard, replicas) ->
            copy.put(shard, Collections.unmodifiableSortedMap(new TreeMap<>(replicas))));
    shards = Collections.unmodifiableSortedMap(copy);
  }

  public List<ShardId> shardIds() {
    return shards.keySet().stream().map(ShardId::new).toList();
  }

  public ReplicaId replica(ShardId shard) {
    return new ReplicaId(uuid, shard);
  }

  /** State of that peer's replica of that shard, if it is to have one. */
  public Optional<ReplicaState> stateAt(PeerId peer, ShardId shard) {
    return Optional.ofNullable(shards.getOrDefault(shard.value(), Map.of()).get(peer.value()));
  }

  /** Whether points are routed by shard keys. */
  public boolean isKeyed() {
    return config.params().shardingMethod() == ShardingMethod.CUSTOM;
  }

  /** That shard key and its shards. */
  public Optional<KeyEntry> key(ShardKey key) {
    return keys.stream().filter(known -> known.key().equals(key)).findFirst();
  }

  /** The shard key to which that shard belongs. */
  public Optional<ShardKey> keyOf(ShardId shard) {
    return keys.stream()
        .filter(known -> known.shards().contains(shard.value()))
        .map(KeyEntry::key)
        .findFirst();
  }

  /** The shards of a new key come with it, or not at all. */
  CollectionEntry withKey(ShardKey key, Map<Integer, Map<Long, ReplicaState>> added) {
    var all = new TreeMap<>(shards);
    all.putAll(added);
    var more = new ArrayList<>(keys);
    more.add(new KeyEntry(key, List.copyOf(added.keySet())));
    int last = added.keySet().stream().reduce(lastKeyed, Math::max);
    return new CollectionEntry(
        name, uuid, config, indexes, all, transfers, more, last, resharding, ring, lastResharding);
  }

  /** Its shards and whatever was done with them go with it. */
  CollectionEntry withoutKey(ShardKey key) {
    var gone = key(key).map(KeyEntry::shards).orElse(List.of());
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
        lastResharding);
  }

  /** With one more shard; with {@code key} among those of that key. */
  CollectionEntry withShard(int shard, Map<Long, ReplicaState> replicas, @Nullable ShardKey key) {
    var all = new TreeMap<>(shards);
    all.put(shard, replicas);
    return withShards(
        all,
        keys.stream()
            .map(
                known -> {
                  if (!known.key().equals(key)) {
                    return known;
                  }
                  var more = new ArrayList<>(known.shards());
                  more.add(shard);
                  return new KeyEntry(known.key(), more);
                })
            .toList());
  }

  /** Whatever was done with the shard goes with it. */
  CollectionEntry withoutShard(int shard) {
    var left = new TreeMap<>(shards);
    left.remove(shard);
    var keysLeft =
        keys.stream()
            .map(
                known ->
                    new KeyEntry(
                        known.key(), known.shards().stream().filter(one -> one != shard).toList()))
            .toList();
    return withShards(left, keysLeft)
        .withTransfers(
            transfers.stream()
                .filter(transfer -> transfer.shard() != shard && transfer.target() != shard)
                .toList());
  }

  private CollectionEntry withShards(
      SortedMap<Integer, Map<Long, ReplicaState>> changed, List<KeyEntry> changedKeys) {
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
        lastResharding);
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
        changed == null ? lastResharding : changed.number());
  }

  /** Whether points are given to other shards now. */
  public boolean movesPoints() {
    return resharding != null
        || transfers.stream().anyMatch(transfer -> transfer.toShard() != null);
  }

  /** Whether that shard has a replica that holds all acknowledged writes. */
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
        lastResharding);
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

  /** Whether that peer is to have a replica of some shard. */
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

  /**
   * Peers whose replica of that shard a transfer replaces, by the files or points of another one.
   */
  public Set<PeerId> copiedAnew(ShardId shard) {
    return transfers.stream()
        .filter(transfer -> transfer.shard() == shard.value() && transfer.toShard() == null)
        .filter(transfer -> transfer.method() != TransferMethod.WAL_DELTA)
        .map(transfer -> new PeerId(transfer.to()))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether another peer has all of that shard, or is just opening it as a new one. */
  public boolean isWholeBeside(PeerId peer, ShardId shard) {
    return shards.getOrDefault(shard.value(), Map.of()).entrySet().stream()
        .filter(replica -> replica.getKey() != peer.value())
        .map(Map.Entry::getValue)
        .anyMatch(state -> state.isUpdateTruth() || state == ReplicaState.INITIALIZING);
  }

  /** Whether no resharding has begun, gone on or ended between the two. */
  public boolean isDividedLike(CollectionEntry other) {
    return lastResharding == other.lastResharding && Objects.equals(resharding, other.resharding);
  }

  /** Whether a transfer from another replica of that shard goes to that peer. */
  public boolean isFilled(ShardId shard, PeerId peer) {
    return transfers.stream()
        .anyMatch(
            transfer ->
                transfer.toShard() == null
                    && transfer.shard() == shard.value()
                    && transfer.to() == peer.value());
  }
}
