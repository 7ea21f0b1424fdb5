package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.RescoringStrategy;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson mix-in for fields added after a record's first release. They are omitted when unset, so
 * that the JSON stays identical to that of older releases.
 */
interface OmitUnsetCatalogFieldsMixin {
  /** The shard that a {@code replicate_points} transfer copies points to. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Integer toShard();

  /** The point filter of a {@code replicate_points} transfer. */
  @JsonInclude(Include.NON_NULL)
  @Nullable String filter();

  /** The {@code scoring} option of a full-text payload index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Boolean scoring();

  /** The id tracker's memory setting in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Memory idTracker();

  /** The creation time in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Long createdMicros();

  /** The source of the replication factor in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  CollectionParams.@Nullable FactorSource factorSource();

  /** The replication factor that a client has given a shard key. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Integer ownFactor();

  /** A collection's running resharding. */
  @JsonInclude(Include.NON_NULL)
  @Nullable ReshardingEntry resharding();

  /** A collection's running or last restore. */
  @JsonInclude(Include.NON_NULL)
  @Nullable RestoreEntry restore();

  /** The shards of the keys that a restore has created. */
  @JsonInclude(Include.NON_EMPTY)
  List<RestoreEntry.ShardRange> newShards();

  /** Whether a failed restore keeps the collection that it has created closed. */
  @JsonInclude(Include.NON_DEFAULT)
  boolean keepsClosed();

  /** Whether a restore creates a shard key. */
  @JsonInclude(Include.NON_DEFAULT)
  boolean restored();

  @JsonInclude(JsonInclude.Include.NON_NULL)
  List<PeerId> listed();

  /** The replicas that a step of a fork could not fill. */
  @JsonInclude(Include.NON_EMPTY)
  Map<ShardId, List<PeerId>> failed();

  /** The shards that a resharding adds or removes besides the first. */
  @JsonInclude(Include.NON_NULL)
  @Nullable List<Integer> furtherShards();

  /** The shard counts of a command that starts a resharding. */
  @JsonInclude(Include.NON_NULL)
  CatalogCommand.StartResharding.@Nullable Resize resize();

  /** Whether a resharding gives its new shards an incarnation. */
  @JsonInclude(Include.NON_DEFAULT)
  boolean fenced();

  /** How a command changes a shard's incarnation. */
  @JsonInclude(Include.NON_NULL)
  CatalogCommand.ReviveShard.@Nullable Renewal renewal();

  /** The id of the resharding that produced the hash ring used for a collection's writes. */
  @JsonInclude(Include.NON_DEFAULT)
  long ring();

  /** The id of the last resharding that a collection started. */
  @JsonInclude(Include.NON_DEFAULT)
  long lastResharding();

  /** The fencing tokens of a collection's shards. */
  @JsonInclude(Include.NON_EMPTY)
  SortedMap<Integer, ShardEpochs> epochs();

  /** The {@code nested} option of a payload index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable String nested();

  /** The transfer policy of a replica recovery command. */
  @JsonInclude(Include.NON_NULL)
  @Nullable ShardTransferSettings policy();

  /** The algorithm that builds an HNSW graph. */
  @JsonInclude(Include.NON_NULL)
  HnswConfig.@Nullable Algorithm indexingAlgorithm();

  /** The effort level for building an HNSW graph. */
  @JsonInclude(Include.NON_NULL)
  HnswConfig.@Nullable Effort indexingEffort();

  /** A collection's rescoring strategy. */
  @JsonInclude(Include.NON_NULL)
  @Nullable RescoringStrategy rescoring();

  /** Whether strict mode requires requests to filter by tenant. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Boolean requireTenantFilter();
}
