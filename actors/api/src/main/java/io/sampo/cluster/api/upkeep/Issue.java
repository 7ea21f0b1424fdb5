package io.sampo.cluster.api.upkeep;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.IgnoredSetting;
import io.sampo.storage.shard.VectorRepair;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A problem that the node reports to operators through the issues API. */
public sealed interface Issue {
  /** Returns when the issue was last observed. */
  Instant seen();

  /** Reports that a slow read used a filter on a payload field that has no index. */
  record UnindexedField(String collection, JsonPath field, FieldType type, Instant seen)
      implements Issue {}

  /**
   * Reports that the node has too many collections. Each collection has a memory and file overhead.
   */
  record TooManyCollections(int collections, Instant seen) implements Issue {}

  /** The replica on {@code peer} differs from that on {@code from} and is not repaired yet. */
  record DivergedReplicas(String collection, int shard, PeerId peer, PeerId from, Instant seen)
      implements Issue {}

  /**
   * A local shard cannot be opened.
   *
   * @param isBlocked true if the reason says nothing about the shard's files
   */
  record UnopenableShard(
      String collection, int shard, String reason, boolean isBlocked, Instant seen)
      implements Issue {}

  /** This peer has found a file damaged, and may have repaired it since. */
  record DamagedFile(String file, String reason, Instant seen) implements Issue {}

  /** This peer keeps a folder that it cannot decide about, or whose points the cluster may lack. */
  record KeptFiles(String folder, String reason, Instant seen) implements Issue {}

  /** A shard serves files that may lack acknowledged writes. */
  record MissingPoints(String collection, int shard, String cause, Instant seen) implements Issue {}

  /** A restore has ended, and has left shards that reject requests. */
  record IncompleteRestore(String collection, String reason, Instant seen) implements Issue {}

  /** A payload index could not be loaded or built on this peer. */
  record FailedIndex(String collection, JsonPath field, String reason, Instant seen)
      implements Issue {}

  /**
   * An earlier release damaged a sparse vector of some points.
   *
   * @param hasMorePoints true if the repair lists only a part of them
   */
  record DamagedVectors(String collection, VectorRepair repair, boolean hasMorePoints, Instant seen)
      implements Issue {}

  /** A key of a collection's metadata looks like a setting but has no effect. */
  record IneffectiveSetting(String collection, IgnoredSetting setting, Instant seen)
      implements Issue {}

  /** A fault of this or another peer, which this one has noticed at {@code since}. */
  record PeerFault(Finding finding, Instant since, Instant seen) implements Issue {}

  /** A shard key has replicas on peers that its placement does not list. */
  record MisplacedShardKey(String collection, ShardKey key, List<PeerId> peers, Instant seen)
      implements Issue {}

  /** A backup of an earlier release has hard links to live files, which could not be replaced. */
  record LinkedBackup(String backup, String reason, Instant seen) implements Issue {}

  /** A listener has no whole copy of these shards, so its snapshots cannot hold them. */
  record IncompleteListener(String collection, PeerId peer, List<ShardId> shards, Instant seen)
      implements Issue {}

  /** The measured recall of a kind of search is below its target, or low without one. */
  record LowRecall(RecallReport report, Instant seen) implements Issue {
    @Override
    public String collection() {
      return report.collection();
    }
  }

  /**
   * A collection's shards are so small that searches would cost less with {@code advised} shards.
   *
   * @param points estimated from this peer's replicas
   */
  record SmallShards(String collection, int shards, long points, int advised, Instant seen)
      implements Issue {}

  /**
   * Returns the affected collection, or {@code null} for an issue of the node. A record's component
   * of this name overrides it.
   */
  default @Nullable String collection() {
    return null;
  }
}
