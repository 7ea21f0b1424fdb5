package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 * @param restore the running or last restore, or {@code null}
 * @param epochs the fencing tokens by shard; shards without any are omitted
 * @param replicaIndex derived from {@code shards}, and not serialized
 */
@JsonIgnoreProperties("replicaIndex")
public record CollectionEntry(
    String name,
    UUID uuid,
    CollectionConfig config,
    Map<String, FieldSchema> indexes,
    PersistentMap<Integer, Map<Long, ReplicaState>> shards,
    List<TransferEntry> transfers,
    ShardKeyList keys,
    int lastKeyed,
    @JsonInclude(Include.NON_NULL) @Nullable ReshardingEntry resharding,
    @JsonInclude(Include.NON_DEFAULT) long ring,
    @JsonInclude(Include.NON_DEFAULT) long lastResharding,
    @JsonInclude(Include.NON_NULL) @Nullable RestoreEntry restore,
    @JsonInclude(Include.NON_EMPTY) PersistentMap<Integer, ShardEpochs> epochs,
    ReplicaIndex replicaIndex) {

  /** A collection with more shards is unlikely to have an equal, and costs more to compare. */
  private static final int MAX_SHARED_SHARDS = 4;

  private static final SharedValues<Map<String, FieldSchema>> INDEXES = new SharedValues<>();
  private static final SharedValues<PersistentMap<Integer, Map<Long, ReplicaState>>> SHARDS =
      new SharedValues<>();
  private static final SharedValues<ReplicaIndex> REPLICA_INDEXES = new SharedValues<>();

  public CollectionEntry(
      String name,
      UUID uuid,
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      Map<Integer, Map<Long, ReplicaState>> shards,
      List<TransferEntry> transfers,
      List<ShardKeyEntry> keys,
      int lastKeyed) {
    this(
        name,
        uuid,
        SharedConfigs.share(config),
        indexes,
        withAll(PersistentMap.empty(), shards),
        transfers,
        ShardKeyList.copyOf(keys),
        lastKeyed,
        null,
        0,
        0,
        null,
        PersistentMap.empty(),
        ReplicaIndex.of(PersistentMap.copyOf(shards)));
  }

  public CollectionEntry {
    // Metadata from older releases lacks transfers, shard keys or epochs.
    transfers = transfers == null ? List.of() : List.copyOf(transfers);
    keys = keys == null ? ShardKeyList.EMPTY : keys;
    epochs = epochs == null ? PersistentMap.empty() : epochs;
    indexes = Map.copyOf(indexes);
    if (replicaIndex == null) { // the entry was deserialized
      shards = withAll(PersistentMap.empty(), shards);
      replicaIndex = ReplicaIndex.of(shards);
      config = SharedConfigs.share(config);
    }
    if (shards.size() <= MAX_SHARED_SHARDS) {
      indexes = INDEXES.share(indexes);
      shards = SHARDS.share(shards);
      replicaIndex = REPLICA_INDEXES.share(replicaIndex);
    }
  }

  /** Adds shards, with their replicas sorted by peer so that all JVMs iterate them alike. */
  private static PersistentMap<Integer, Map<Long, ReplicaState>> withAll(
      PersistentMap<Integer, Map<Long, ReplicaState>> shards,
      Map<Integer, Map<Long, ReplicaState>> added) {
    var all = shards;
    for (var shard : added.entrySet()) {
      all = all.with(shard.getKey(), PersistentMap.copyOf(shard.getValue()));
    }
    return all;
  }

  /** Returns a copy with other shards, shard keys and fencing tokens, for storing them apart. */
  public CollectionEntry withShardData(
      Map<Integer, Map<Long, ReplicaState>> newShards,
      List<ShardKeyEntry> newKeys,
      Map<Integer, ShardEpochs> newEpochs) {
    var sorted = withAll(PersistentMap.empty(), newShards);
    return new CollectionEntry(
        name,
        uuid,
        config,
        indexes,
        sorted,
        transfers,
        ShardKeyList.copyOf(newKeys),
        lastKeyed,
        resharding,
        ring,
        lastResharding,
        restore,
        PersistentMap.copyOf(newEpochs),
        ReplicaIndex.of(sorted));
  }

  public boolean hasShard(ShardId shard) {
    return shards.containsKey(shard.value());
  }

  /** Returns the shards with a replica that is neither Active nor a Listener, ascending. */
  public Collection<ShardId> unsettledShards() {
    return replicaIndex.unsettled().values();
  }

  /** Returns the number of replicas of each peer that has any. */
  public Map<Long, Integer> replicasByPeer() {
    return replicaIndex.replicas();
  }

  /** Returns the peers that have a Dead replica of any shard. */
  public Set<Long> peersWithDeadReplicas() {
    return replicaIndex.dead().keySet();
  }

  /** Returns true if the collection has a resharding, a restore, a transfer or a Dead replica. */
  public boolean hasPendingWork() {
    return resharding != null
        || runningRestore().isPresent()
        || !transfers.isEmpty()
        || !replicaIndex.dead().isEmpty();
  }

  public List<ShardId> shardIds() {
    return shards.keySet().stream().map(ShardId::new).toList();
  }

  public ReplicaId replica(ShardId shard) {
    return new ReplicaId(uuid, shard);
  }

  /** Returns the states of a shard's replicas by peer, ascending; none for an unknown shard. */
  public Map<Long, ReplicaState> replicas(ShardId shard) {
    return shards.getOrDefault(shard.value(), Map.of());
  }

  /** Returns the peers whose replica of the shard is in one of the states, ascending. */
  public Stream<PeerId> holders(ShardId shard, Predicate<ReplicaState> states) {
    return replicas(shard).entrySet().stream()
        .filter(replica -> states.test(replica.getValue()))
        .map(replica -> new PeerId(replica.getKey()));
  }

  /** Returns the state of a peer's replica of a shard, if it has one. */
  public Optional<ReplicaState> stateAt(PeerId peer, ShardId shard) {
    return Optional.ofNullable(replicas(shard).get(peer.value()));
  }

  public ShardEpochs epochsOf(ShardId shard) {
    return epochs.getOrDefault(shard.value(), ShardEpochs.NONE);
  }

  CollectionEntry withEpochs(int shard, UnaryOperator<ShardEpochs> change) {
    if (!shards.containsKey(shard)) {
      return this;
    }
    var changed = epochs.with(shard, change.apply(epochsOf(new ShardId(shard))));
    return with(config, indexes, shards, transfers, keys, lastKeyed, changed);
  }

  /** Returns true if the collection uses custom sharding. */
  public boolean isKeyed() {
    return config.params().shardingMethod() == ShardingMethod.CUSTOM;
  }

  public Optional<ShardKeyEntry> key(ShardKey key) {
    return keys.find(key);
  }

  public Optional<ShardKey> keyOf(ShardId shard) {
    return keys.keyOf(shard.value());
  }

  /** Adds a shard key together with its shards. */
  CollectionEntry withKey(ShardKey key, Map<Integer, Map<Long, ReplicaState>> added) {
    return with(
        config,
        indexes,
        withAll(shards, added),
        transfers,
        keys.with(new ShardKeyEntry(key, List.copyOf(added.keySet()))),
        added.keySet().stream().reduce(lastKeyed, Math::max),
        epochs);
  }

  /** Removes a shard key with its shards, transfers and resharding. */
  CollectionEntry withoutKey(ShardKey key) {
    var gone = Set.copyOf(key(key).map(ShardKeyEntry::shards).orElse(List.of()));
    var left =
        with(
            config,
            indexes,
            shardsWithout(gone),
            transfersWithout(gone),
            keys.without(key),
            lastKeyed,
            epochs);
    return resharding != null && key.equals(resharding.key())
        ? left.withResharding(null, ring)
        : left;
  }

  /** Returns a copy with more shards, which belong to the shard key unless that is null. */
  CollectionEntry withAddedShards(
      Map<Integer, Map<Long, ReplicaState>> added, @Nullable ShardKey key) {
    return withShards(
        withAll(shards, added),
        key,
        ids -> Stream.concat(ids.stream(), added.keySet().stream()).toList());
  }

  /** Removes shards and their transfers. They belong to the shard key unless that is null. */
  CollectionEntry withoutShards(List<ShardId> removed, @Nullable ShardKey key) {
    var gone = removed.stream().map(ShardId::value).collect(Collectors.toSet());
    return withShards(
            shardsWithout(gone), key, ids -> ids.stream().filter(id -> !gone.contains(id)).toList())
        .withTransfers(transfersWithout(gone));
  }

  private PersistentMap<Integer, Map<Long, ReplicaState>> shardsWithout(Set<Integer> gone) {
    var left = shards;
    for (int shard : gone) {
      left = left.without(shard);
    }
    return left;
  }

  private List<TransferEntry> transfersWithout(Set<Integer> gone) {
    return transfers.stream()
        .filter(transfer -> !gone.contains(transfer.shard()) && !gone.contains(transfer.target()))
        .toList();
  }

  private CollectionEntry withShards(
      PersistentMap<Integer, Map<Long, ReplicaState>> changed,
      @Nullable ShardKey key,
      UnaryOperator<List<Integer>> shardsOfKey) {
    var changedKeys =
        Optional.ofNullable(key)
            .flatMap(keys::find)
            .map(known ->
                keys.with(new ShardKeyEntry(known.key(), shardsOfKey.apply(known.shards()))))
            .orElse(keys);
    return with(
        isKeyed() ? config : config.withShardNumber(changed.size()),
        indexes,
        changed,
        transfers,
        changedKeys,
        isKeyed() ? Math.max(lastKeyed, changed.lastKey()) : lastKeyed,
        epochs);
  }

  CollectionEntry withResharding(@Nullable ReshardingEntry changed, long changedRing) {
    return copy(changed, changedRing, changed == null ? lastResharding : changed.number(), restore);
  }

  CollectionEntry withRestore(RestoreEntry changed) {
    return copy(resharding, ring, lastResharding, changed);
  }

  private CollectionEntry copy(
      @Nullable ReshardingEntry resharding,
      long ring,
      long lastResharding,
      @Nullable RestoreEntry restore) {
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
        restore,
        epochs,
        replicaIndex);
  }

  public Optional<RestoreEntry> runningRestore() {
    return Optional.ofNullable(restore).filter(last -> last.stage().isRunning());
  }

  /**
   * Returns the number of the ring that reads use, which is that of the resharding that has
   * produced it, or 0.
   */
  public long readRing() {
    return resharding != null && resharding.stage().readsUseNewRing() ? resharding.number() : ring;
  }

  /** Returns true while resharding or {@code replicate_points} copies points between shards. */
  public boolean movesPoints() {
    return resharding != null
        || transfers.stream().anyMatch(transfer -> transfer.toShard() != null);
  }

  /** Returns true if the shard has an active replica, which holds all acknowledged writes. */
  public boolean hasActive(ShardId shard) {
    return replicas(shard).values().stream().anyMatch(ReplicaState::isActive);
  }

  private CollectionEntry with(
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      PersistentMap<Integer, Map<Long, ReplicaState>> shards,
      List<TransferEntry> transfers) {
    return with(config, indexes, shards, transfers, keys, lastKeyed, epochs);
  }

  /** Returns a copy with an updated index, and without the fencing tokens of removed shards. */
  private CollectionEntry with(
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      PersistentMap<Integer, Map<Long, ReplicaState>> shards,
      List<TransferEntry> transfers,
      ShardKeyList keys,
      int lastKeyed,
      PersistentMap<Integer, ShardEpochs> epochs) {
    var changes = shards.changesSince(this.shards);
    var retainedEpochs = epochs;
    for (var change : changes) {
      if (change.after() == null) {
        retainedEpochs = retainedEpochs.without(change.key());
      }
    }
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
        restore,
        retainedEpochs,
        replicaIndex.after(changes));
  }

  CollectionEntry withConfig(CollectionConfig changed) {
    return with(changed, indexes, shards, transfers);
  }

  /** Sets a payload index, or removes it if the schema is null. */
  CollectionEntry withPayloadIndex(String field, @Nullable FieldSchema schema) {
    return with(config, PersistentMap.copyOf(indexes).with(field, schema), shards, transfers);
  }

  /** Sets the state of a replica, or removes the replica if the state is null. */
  CollectionEntry withReplica(int shard, long peer, @Nullable ReplicaState state) {
    var replicas = PersistentMap.copyOf(shards.getOrDefault(shard, Map.of()));
    return with(config, indexes, shards.with(shard, replicas.with(peer, state)), transfers);
  }

  /** Returns true if any replica is assigned to the peer. */
  public boolean isOn(long peer) {
    return replicaIndex.replicas().containsKey(peer);
  }

  CollectionEntry withoutReplica(int shard, long peer) {
    return withReplica(shard, peer, null);
  }

  CollectionEntry withTransfers(List<TransferEntry> changed) {
    return with(config, indexes, shards, changed);
  }

  CollectionEntry withoutPeer(long peer) {
    var changed = shards;
    for (var shard : shards.entrySet()) {
      changed = changed.with(shard.getKey(), PersistentMap.copyOf(shard.getValue()).without(peer));
    }

    var left =
        transfers.stream()
            .filter(transfer -> transfer.from() != peer && transfer.to() != peer)
            .toList();
    return with(config, indexes, changed, left);
  }

  public Optional<TransferEntry> transfer(long number) {
    return transfers.stream().filter(transfer -> transfer.number() == number).findFirst();
  }

  /** Returns true if a move of the shard to the peer is running. */
  boolean isMovedTo(ShardId shard, PeerId peer) {
    return transfers.stream()
        .anyMatch(
            move -> !move.sync() && move.shard() == shard.value() && move.to() == peer.value());
  }

  /** Returns true if the transfer adds a replica to a shard that has too few in sync. */
  public boolean restoresRedundancy(long number) {
    return transfer(number).stream()
        .filter(transfer -> transfer.sync() && transfer.toShard() == null)
        .anyMatch(transfer ->
            holders(new ShardId(transfer.shard()), ReplicaState::isActive).count()
                < config.params().replicationFactor());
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
    return holders(shard, IncarnationRules::isInSync)
        .anyMatch(other -> !other.equals(peer) && !lost.contains(other));
  }

  /** Returns true if both entries have the same resharding state. */
  public boolean hasSameReshardingState(CollectionEntry other) {
    return lastResharding == other.lastResharding && Objects.equals(resharding, other.resharding);
  }

  /** Returns true if {@code peer} is receiving a copy of the shard through a running transfer. */
  public boolean isFilled(ShardId shard, PeerId peer) {
    return transfers.stream()
        .anyMatch(transfer ->
            transfer.toShard() == null
                && transfer.shard() == shard.value()
                && transfer.to() == peer.value());
  }
}
