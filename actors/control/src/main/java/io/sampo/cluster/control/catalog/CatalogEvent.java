package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A committed change to the catalog. {@code index} numbers events consecutively from 1. */
public sealed interface CatalogEvent {
  long index();

  /** An event that may change the states of one collection's replicas. */
  sealed interface OfReplicas extends CatalogEvent {
    String collection();
  }

  /** A collection was created with its shards. */
  record CollectionCreated(long index, CollectionEntry entry) implements CatalogEvent {}

  /** A collection's configuration was replaced. */
  record CollectionReconfigured(long index, String collection, CollectionConfig config)
      implements CatalogEvent {}

  /** A collection was deleted with its aliases. */
  record CollectionDeleted(long index, String collection) implements CatalogEvent {}

  /** A collection, or this key of it, became a {@link KeptDeletion}. The next event deletes it. */
  record DeletionKept(long index, String collection, @Nullable ShardKey key, long millis)
      implements CatalogEvent {}

  /**
   * The shards of a {@link KeptDeletion} were added to a collection, which was created if the id is
   * new. Those of their replicas that were on {@code peers} are back, but not Active yet.
   */
  record DeletionUndone(long index, long deletion, String collection, UUID uuid, List<Long> peers)
      implements CatalogEvent {}

  /** A payload index was added or replaced. */
  record IndexCreated(long index, String collection, String field, FieldSchema schema)
      implements CatalogEvent {}

  record IndexDropped(long index, String collection, String field) implements CatalogEvent {}

  /** A shard key was created; {@code shards} holds the replica states by shard and peer. */
  record ShardKeyCreated(
      long index,
      String collection,
      ShardKey key,
      SortedMap<Integer, Map<Long, ReplicaState>> shards)
      implements CatalogEvent {}

  /** A shard key was deleted with its shards and their transfers. */
  record ShardKeyDropped(long index, String collection, ShardKey key) implements CatalogEvent {}

  /** An alias was created or pointed at another collection. */
  record AliasSet(long index, String alias, String collection) implements CatalogEvent {}

  record AliasRemoved(long index, String alias) implements CatalogEvent {}

  record ReplicaStateSet(long index, String collection, int shard, long peer, ReplicaState state)
      implements OfReplicas {}

  /** A replica became its shard's leader. The event's index is the new epoch. */
  record LeaderElected(long index, String collection, int shard, long peer)
      implements CatalogEvent {}

  /**
   * A shard entered a new incarnation, whose number is the event's index.
   *
   * @param inherited as in {@link ShardEpochs}
   */
  record IncarnationRaised(
      long index, String collection, int shard, SortedMap<Long, Long> inherited)
      implements CatalogEvent {}

  /** A transfer started. Its target replica entered the state that the transfer method requires. */
  record TransferStarted(long index, String collection, TransferEntry transfer)
      implements OfReplicas {}

  /**
   * A transfer finished, and its target replica became Active. If the transfer was a shard move,
   * the source replica was removed.
   */
  record TransferFinished(long index, String collection, long number) implements OfReplicas {}

  /**
   * A transfer was aborted. The target replica was removed if the transfer was a shard move, and
   * was marked Dead otherwise.
   */
  record TransferAborted(long index, String collection, long number) implements OfReplicas {}

  /** Resharding started; {@code replicas} holds the new shard's replica states by peer. */
  record ReshardingStarted(
      long index, String collection, ReshardingEntry resharding, Map<Long, ReplicaState> replicas)
      implements OfReplicas {}

  /**
   * Resharding by more than one shard started. It has its own event type so that an older release
   * fails to read it, instead of applying only a part.
   *
   * @param added the replica states of the new shards, by shard and peer
   */
  record MultiShardReshardingStarted(
      long index,
      String collection,
      ReshardingEntry resharding,
      Map<Integer, Map<Long, ReplicaState>> added)
      implements OfReplicas {}

  /** Resharding entered another stage. */
  record ReshardingAdvanced(long index, String collection, ReshardingStage stage)
      implements OfReplicas {}

  /** Resharding ended. The shards dropped by a scale-down or an aborted scale-up were removed. */
  record ReshardingEnded(
      long index,
      String collection,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, String> versions)
      implements OfReplicas {
    public ReshardingEnded {
      versions = versions == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(versions));
    }
  }

  /**
   * A collection was created with the shards, shard keys and payload indexes of {@code source}. Its
   * replicas are Partial where those of the source are Active, and otherwise Dead.
   */
  record CollectionForked(
      long index, String collection, UUID uuid, CollectionConfig config, String source)
      implements CatalogEvent {}

  /**
   * A restore started, advanced or ended. When a fork finishes, its Partial replicas become Active.
   */
  record RestoreChanged(long index, String collection, RestoreEntry restore)
      implements CatalogEvent {}

  /** A peer has lost its replicas, and is marked as leaving in the registry. */
  record PeerRemovalStarted(long index, long peer) implements CatalogEvent {}

  /** A peer has lost its replicas and its registry entry at once, as before release 0.5.0. */
  record PeerRemoved(long index, long peer) implements CatalogEvent {}

  /**
   * A peer is marked as leaving, and its successor is registered. {@link ReplacementRules} says
   * what that one inherits.
   */
  record PeerReplaced(long index, long peer, Successor successor) implements CatalogEvent {}

  record KeySet(long index, String key, String json) implements CatalogEvent {}

  record KeyRemoved(long index, String key) implements CatalogEvent {}
}
