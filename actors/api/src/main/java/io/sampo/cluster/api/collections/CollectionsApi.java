package io.sampo.cluster.api.collections;

import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.NewVector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The collection operations shared by REST and gRPC. Callers validate ranges and names first;
 * futures fail with {@link io.sampo.storage.model.RejectedException}. Every method except {@link
 * #delete} accepts an alias as the collection name. Thread-safe.
 */
public interface CollectionsApi {
  /** Returns the names of all collections in ascending order. */
  List<String> list();

  /** Returns true if a collection or alias with this name exists. */
  boolean exists(String collection);

  /** Returns a collection's status, configuration and statistics. */
  CompletionStage<CollectionInfo> info(String collection);

  /** As {@link #info(String)}, with the status and statistics of these shard keys only. */
  CompletionStage<CollectionInfo> info(String collection, Set<ShardKey> keys);

  /** Returns the optimizer activity of the collection's local replicas. */
  CompletionStage<CollectionOptimizerReport> optimizations(String collection);

  /**
   * Creates a collection and waits until its replicas are ready. With {@code sampo_fork_of} in its
   * metadata, it is a copy of that collection, which the caller must be allowed to read.
   */
  CompletionStage<Boolean> create(
      String collection, NewCollection settings, @Nullable Duration timeout);

  CompletionStage<Boolean> update(
      String collection, CollectionDiff diff, @Nullable Duration timeout);

  /** Deletes a collection with its data and aliases. Yields false if it does not exist. */
  CompletionStage<Boolean> delete(String collection, @Nullable Duration timeout);

  /** Applies alias actions in order. Stops at the first failure without undoing earlier actions. */
  CompletionStage<Boolean> changeAliases(List<AliasAction> actions, @Nullable Duration timeout);

  List<Alias> aliases();

  /** Returns a collection's aliases, or an empty list if it does not exist. */
  List<Alias> aliases(String collection);

  /** Returns the shard keys in creation order, or empty with automatic sharding. */
  Optional<List<ShardKey>> shardKeys(String collection);

  /** Returns the peers on which a shard key is to stay, or an empty list if any will do. */
  default List<PeerId> placement(String collection, ShardKey key) {
    return List.of();
  }

  /** Returns those of the given shard keys that exist and have an Active replica, in order. */
  List<ShardKey> activeShardKeys(String collection, Set<ShardKey> among);

  /**
   * Creates a shard key. Waits until its replicas are ready, unless the request specifies their
   * initial state.
   */
  CompletionStage<Boolean> createShardKey(
      String collection, NewShardKey key, @Nullable Duration timeout);

  /** Deletes a shard key with all its points. */
  CompletionStage<Boolean> deleteShardKey(
      String collection, ShardKey key, @Nullable Duration timeout);

  /** Starts, restarts or aborts a transfer, or drops a replica. Completes on commit. */
  CompletionStage<Boolean> changeShards(
      String collection, ReplicaChangeRequest change, @Nullable Duration timeout);

  /** Starts or aborts resharding, or waits for one of its stages. */
  CompletionStage<Boolean> reshard(
      String collection, ReshardingControlRequest change, @Nullable Duration timeout);

  /**
   * Deletes the points of a local shard that belong to other shards after resharding.
   *
   * @param wait true to respond only after the cleanup has finished
   */
  CompletionStage<UpdateResult> cleanShard(
      String collection, ShardId shard, boolean wait, @Nullable Duration timeout);

  /** Creates or replaces a payload index. */
  CompletionStage<UpdateResult> createFieldIndex(
      String collection, JsonPath field, FieldSchema schema, WriteOptions options);

  /** Drops a payload index, if there is one. */
  CompletionStage<UpdateResult> deleteFieldIndex(
      String collection, JsonPath field, WriteOptions options);

  CompletionStage<UpdateResult> createVectorName(
      String collection, String name, NewVector vector, WriteOptions options);

  /** Drops a named vector, if there is one. */
  CompletionStage<UpdateResult> deleteVectorName(
      String collection, String name, WriteOptions options);
}
