package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import io.sampo.transfer.model.TransferMethod;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A request to change the cluster's catalog, which the coordinator validates and commits. */
public sealed interface CatalogCommand {
  /** Returns the name or alias of the collection whose indexes or vector names this changes. */
  default Optional<String> schemaTarget() {
    if (this instanceof CreateIndex create) {
      return Optional.of(create.collection());
    }
    if (this instanceof DropIndex drop) {
      return Optional.of(drop.collection());
    }
    if (this instanceof CreateVector create) {
      return Optional.of(create.collection());
    }
    return this instanceof DropVector drop ? Optional.of(drop.collection()) : Optional.empty();
  }

  /**
   * Creates a collection.
   *
   * @param placement the peers of each shard, chosen by the sender
   * @param initial the state of the new replicas
   */
  record CreateCollection(
      String name,
      UUID uuid,
      CollectionConfig config,
      Map<ShardId, List<PeerId>> placement,
      ReplicaState initial)
      implements CatalogCommand {}

  /** Merges a change into a collection's configuration. The name may be an alias. */
  record UpdateCollection(String name, CollectionDiff diff) implements CatalogCommand {}

  /**
   * Deletes a collection. Aliases are not resolved.
   *
   * @param keptFrom the time in milliseconds, if it is to be a {@link KeptDeletion}; otherwise 0
   */
  record DeleteCollection(String name, @JsonInclude(Include.NON_DEFAULT) long keptFrom)
      implements CatalogCommand {
    public DeleteCollection(String name) {
      this(name, 0);
    }
  }

  /**
   * Starts restoring a {@link KeptDeletion}.
   *
   * @param uuid that of a new collection, or of the one that gets its shard key back
   * @param peers those that may get replicas
   * @param peer the peer that runs the steps
   */
  record RestoreDeleted(
      long deletion, String name, UUID uuid, List<Long> peers, UUID job, PeerId peer)
      implements CatalogCommand {}

  /** Makes deletions final. Yields false if none of them is a {@link KeptDeletion}. */
  record PurgeDeleted(List<Long> deletions) implements CatalogCommand {}

  /** Applies alias actions in order. Stops at the first failure; earlier actions stay applied. */
  record ChangeAliases(List<AliasAction> actions) implements CatalogCommand {}

  /** Adds a payload index to a collection's schema. */
  record CreateIndex(String collection, JsonPath field, FieldSchema schema)
      implements CatalogCommand {}

  /** Removes a payload index from a collection's schema. */
  record DropIndex(String collection, JsonPath field) implements CatalogCommand {}

  /** Adds a named vector to a collection. */
  record CreateVector(String collection, String name, NewVector vector) implements CatalogCommand {}

  /** Removes a named vector from a collection. */
  record DropVector(String collection, String name) implements CatalogCommand {}

  /**
   * Creates a shard key with its shards.
   *
   * @param placement the peers of each shard, chosen by the sender
   * @param initial the state of the new replicas
   * @param restored true if the collection's running restore is going to fill the key
   * @param listed the peers that the client has named for the key; {@code null} for any
   * @param ownFactor the replication factor that the client has named, or {@code null}
   */
  record CreateShardKey(
      String collection,
      ShardKey key,
      List<List<PeerId>> placement,
      ReplicaState initial,
      @JsonInclude(Include.NON_DEFAULT) boolean restored,
      @JsonInclude(Include.NON_NULL) @Nullable List<PeerId> listed,
      @JsonInclude(Include.NON_NULL) @Nullable Integer ownFactor)
      implements CatalogCommand {
    public CreateShardKey(
        String collection, ShardKey key, List<List<PeerId>> placement, ReplicaState initial) {
      this(collection, key, placement, initial, false, null, null);
    }

    public CreateShardKey byRestore() {
      return new CreateShardKey(collection, key, placement, initial, true, listed, ownFactor);
    }
  }

  /** Deletes a shard key with its shards. {@link DeleteCollection} describes {@code keptFrom}. */
  record DropShardKey(
      String collection, ShardKey key, @JsonInclude(Include.NON_DEFAULT) long keptFrom)
      implements CatalogCommand {
    public DropShardKey(String collection, ShardKey key) {
      this(collection, key, 0);
    }
  }

  /**
   * Changes the state of a peer's replicas. Each replica is updated by compare-and-set.
   *
   * @param collection the collection's id
   * @param from the expected state; replicas in another state are skipped
   */
  record SetReplicaStates(
      UUID collection, List<ShardId> shards, PeerId peer, ReplicaState from, ReplicaState to)
      implements CatalogCommand {}

  /**
   * Marks the replica on {@code peer} Dead because it missed a write.
   *
   * @param from the replica's expected state
   * @param by the reporting peer; if it has a replica of the shard, that replica must be in sync
   */
  record DeclareDead(UUID collection, ShardId shard, PeerId peer, ReplicaState from, PeerId by)
      implements CatalogCommand {}

  /**
   * Makes the in-sync replica on {@code peer} its shard's leader, in a new epoch.
   *
   * @param epoch the expected current epoch; the command changes nothing if it differs
   */
  record ClaimLeadership(UUID collection, ShardId shard, PeerId peer, long epoch)
      implements CatalogCommand {}

  /**
   * Starts a transfer that creates or updates a replica from another one.
   *
   * @param collection the collection's id
   * @param sync true to retain the source; false to move the replica
   */
  record StartTransfer(
      UUID collection,
      ShardId shard,
      PeerId from,
      PeerId to,
      boolean sync,
      TransferMethod method,
      @JsonInclude(Include.NON_DEFAULT) boolean requested)
      implements Batchable {
    /** Creates the command for a transfer that no operator has requested. */
    public StartTransfer(
        UUID collection,
        ShardId shard,
        PeerId from,
        PeerId to,
        boolean sync,
        TransferMethod method) {
      this(collection, shard, from, to, sync, method, false);
    }
  }

  /**
   * Starts recovering a Dead replica, if the transfer limits allow it.
   *
   * @param collection the collection's id
   * @param from a peer with an in-sync replica
   * @param policy {@code null} means the default
   */
  record RecoverReplica(
      UUID collection,
      ShardId shard,
      PeerId from,
      PeerId to,
      @JsonInclude(Include.NON_NULL) @Nullable ShardTransferSettings policy)
      implements Batchable {}

  /**
   * Starts copying matching points into another shard that has a single replica.
   *
   * @param filter the filter in the peer wire format
   */
  record CopyPoints(
      UUID collection, ShardId shard, PeerId from, ShardId toShard, PeerId to, String filter)
      implements CatalogCommand {}

  /**
   * Sets the target replica of a transfer to the Partial state, so that it receives live writes.
   * {@code number} is the transfer's id.
   */
  record OpenTransfer(UUID collection, long number) implements Batchable {}

  /** Completes a transfer and makes its target Active. */
  record FinishTransfer(UUID collection, long number) implements Batchable {}

  /**
   * Aborts a transfer. The target replica is removed if a shard move has created it, and is marked
   * Dead otherwise.
   */
  record AbortTransfer(UUID collection, long number, @JsonProperty("why") String reason)
      implements CatalogCommand {}

  /** Restarts a transfer between the same replicas with another method. */
  record ReplaceTransfer(UUID collection, long number, TransferMethod method)
      implements Batchable {}

  /** A command about one replica that can be part of a {@link Batch}. */
  sealed interface Batchable extends CatalogCommand {
    UUID collection();
  }

  /** Commits the commands in order as one change, or none of them if any is rejected. */
  record Batch(List<Batchable> commands) implements CatalogCommand {}

  /**
   * Starts adding or removing shards of a collection or shard key.
   *
   * @param uuid the operation's client-visible id
   * @param up true to add shards
   * @param key {@code null} with automatic sharding
   * @param peers the peers for the first new shard or, when scaling down, the peer reported for the
   *     operation
   * @param resize {@code null} to add or remove one shard, whatever the current count
   * @param fenced true to give the new shards an incarnation; every supported release sends true
   */
  record StartResharding(
      UUID collection,
      UUID uuid,
      boolean up,
      @Nullable ShardKey key,
      List<PeerId> peers,
      @JsonInclude(Include.NON_NULL) @Nullable Resize resize,
      @JsonInclude(Include.NON_DEFAULT) boolean fenced)
      implements CatalogCommand {
    /**
     * Changes the number of shards from {@code from} to {@code to}.
     *
     * @param from the expected current number; the command is rejected if it differs
     * @param furtherPeers the peers of the second and later new shards; the enclosing command lists
     *     those of the first
     */
    public record Resize(int from, int to, List<List<PeerId>> furtherPeers) {}

    /** Returns the peers of each new shard. */
    public List<List<PeerId>> placement() {
      return resize == null
          ? List.of(peers)
          : Stream.concat(Stream.of(peers), resize.furtherPeers().stream()).toList();
    }

    /** Returns the number of shards to add or remove. */
    public int changedShards() {
      return resize == null ? 1 : Math.abs(resize.to() - resize.from());
    }
  }

  /**
   * Moves the resharding operation with id {@code number} forward or back to the stage {@code to}.
   *
   * @param since the catalog index at which the expected current stage began
   */
  record AdvanceResharding(UUID collection, long number, long since, ReshardingStage to)
      implements CatalogCommand {}

  /**
   * Removes the resharding with id {@code number} from the catalog after its final stage.
   *
   * @param versions by source shard, as in {@link MigratedShard}; empty without a change stream
   */
  record EndResharding(
      UUID collection, long number, @JsonInclude(Include.NON_EMPTY) Map<Integer, String> versions)
      implements CatalogCommand {
    public EndResharding {
      versions = versions == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(versions));
    }
  }

  /** Aborts the resharding with id {@code number}. An id of 0 selects the running resharding. */
  record AbortResharding(UUID collection, long number, @JsonProperty("why") String reason)
      implements CatalogCommand {}

  /**
   * Starts restoring a collection, unless it is being restored or resharded.
   *
   * @param creation creates the collection in the same change; {@code null} if it exists
   * @param previous finishes the job's previous collection in the same change; nothing starts if
   *     that is outdated
   */
  record StartRestore(
      UUID collection,
      @Nullable CreateCollection creation,
      RestoreEntry.Job job,
      RestoreEntry.Step step,
      @Nullable AdvanceRestore previous)
      implements CatalogCommand {}

  /**
   * Creates a collection like another one, and starts filling it with that one's files.
   *
   * @param metadata merged into the source's, or {@code null}
   * @param peer the peer that runs the steps
   */
  record StartFork(
      String name,
      UUID uuid,
      UUID source,
      @Nullable Map<String, @Nullable Object> metadata,
      long createdMicros,
      UUID job,
      PeerId peer)
      implements CatalogCommand {}

  /**
   * Moves a restore to its next step, or reports why the current one is being repeated.
   *
   * @param since the catalog index at which the expected current step began
   * @param failed by shard, the peers whose replicas of a fork have not got the shard's content
   * @param missing the shards that wait for another snapshot from now on; {@code null} if unchanged
   */
  record AdvanceRestore(
      UUID collection,
      long since,
      RestoreEntry.Step next,
      @Nullable Rejection error,
      @JsonInclude(Include.NON_EMPTY) Map<ShardId, List<PeerId>> failed,
      @JsonInclude(Include.NON_NULL) @Nullable List<Integer> missing)
      implements CatalogCommand {

    public AdvanceRestore {
      failed = failed == null ? Map.of() : failed; // the JSON omits an empty map
    }

    public AdvanceRestore(
        UUID collection, long since, RestoreEntry.Step next, @Nullable Rejection error) {
      this(collection, since, next, error, Map.of(), null);
    }
  }

  /** Aborts a collection's running or failed restore; yields false if it has none. */
  record AbortRestore(UUID collection) implements CatalogCommand {}

  /** Removes a replica, unless it is the last Active one. */
  record DropReplica(UUID collection, ShardId shard, PeerId peer) implements Batchable {}

  /**
   * Gives a shard a new incarnation, through {@code peer}.
   *
   * @param collection the collection's id
   */
  record ReviveShard(
      UUID collection, ShardId shard, PeerId peer, @JsonInclude(Include.NON_NULL) Renewal renewal)
      implements CatalogCommand {
    /** A change of a shard's incarnation. */
    public sealed interface Renewal {
      /**
       * Starts an incarnation for a restore. Replicas that are out of sync lose their data.
       *
       * @param replacedIn the incarnation in which the peer has replaced its files, or 0. Its
       *     earlier files, for example in a copy of its volume, no longer count.
       */
      record Restore(long replacedIn) implements Renewal {}

      /**
       * Recreates a lost shard in a new incarnation, in which no replica's data counts.
       *
       * @param lost the in-sync replicas of other peers to give up
       */
      record Recreate(List<PeerId> lost) implements Renewal {}

      /**
       * Starts an incarnation with the peer's stale replica as the only Active one.
       *
       * @param lost the in-sync replicas to give up; the command is rejected if there are others
       * @param arrival an arrival that the replica has recorded, and that is reported with this
       *     change; 0 if none
       */
      record Promote(List<PeerId> lost, @JsonInclude(Include.NON_DEFAULT) long arrival)
          implements Renewal {}
    }
  }

  /**
   * Begins the removal of a peer from the cluster. If the peer hosts replicas, {@code force} must
   * be true, and those replicas are dropped.
   *
   * @param requiredKey a metadata key without which the command does nothing and yields false
   */
  record RemovePeer(
      PeerId peer, boolean force, @JsonInclude(Include.NON_NULL) @Nullable String requiredKey)
      implements CatalogCommand {
    public RemovePeer(PeerId peer, boolean force) {
      this(peer, force, null);
    }
  }

  /** Removes a lost peer, and registers a successor that inherits from it. */
  record ReplacePeer(PeerId peer, Successor successor) implements CatalogCommand {}

  /**
   * Commits the commands in order as one change, even for read-only collections. It is rejected if
   * the standby's link has changed. An {@link UpdateCollection} in it gives a source its default
   * {@code sampo_changes}, and is skipped if the collection has that setting.
   *
   * @param link the expected link, or {@code null} for none
   * @param following if set, a collection whose follower must have {@code term}
   */
  record ChangeStandby(
      @Nullable StandbyLink link,
      @Nullable UUID following,
      long term,
      List<CatalogCommand> commands)
      implements CatalogCommand {}

  /** Gives a collection its source's configuration, but keeps its shards and replication. */
  record MirrorConfig(UUID collection, CollectionConfig source) implements CatalogCommand {}

  /** Sets a cluster metadata key, or removes it if the value is null. */
  record SetKey(String key, @Nullable String json) implements CatalogCommand {}
}
