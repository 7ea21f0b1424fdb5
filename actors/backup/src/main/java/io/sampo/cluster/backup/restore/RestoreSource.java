package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The shards that one restore reads, by their ids in the snapshot or backup. Methods block. */
public interface RestoreSource extends AutoCloseable {
  /**
   * What a source restores.
   *
   * @param id the id of the restore's job
   * @param origin describes the source in the catalog, from which a peer opens it again
   * @param plans the collections in the order in which they are restored
   * @param retention what is to be kept of an existing collection
   */
  record Outline(
      UUID id,
      RestoreEntry.Source origin,
      List<RestorePlan> plans,
      Map<String, String> aliases,
      Retention retention) {}

  Outline outline();

  /** Returns the number of shards, of all collections, that {@link #validate} has to check. */
  default int shardsToValidate() {
    return 0;
  }

  /** Checks some shards after the first {@code done}, and returns how many are done now. */
  default int validate(int done) {
    return done;
  }

  /**
   * Brings a shard's files to the peer of one of its Active replicas.
   *
   * @param holders the live peers with such a replica
   * @param isSole true if the shard has no other replica
   * @return that peer, or empty if the shard has to be restored by writes
   */
  default Optional<PeerId> stage(
      RestorePlan plan, int shard, List<PeerId> holders, boolean isSole) {
    return Optional.empty();
  }

  /** Has the holder {@linkplain SoleReplicaFiles#replace replace} its files with the shard's. */
  default boolean install(
      RestorePlan plan, int shard, ReplicaId target, PeerId holder, long catalogIndex) {
    return false;
  }

  /** Restores a shard by writes. Where points are hashed anew, a ring's first shard does all. */
  void write(RestorePlan plan, int shard, RestoreTarget target);

  /** Returns the number of chunks of archived operations that follow the shards. */
  default int chunksToReplay() {
    return 0;
  }

  /** Applies some chunks after the first {@code done}, and returns how many are done now. */
  default int replay(int done, UUID target) {
    return done;
  }

  /** Deletes the temporary files, once the restore has ended. */
  @Override
  void close();

  /**
   * What a restore leaves of an existing collection.
   *
   * @param shards the shards that keep their points
   */
  record Retention(Indexes indexes, Set<ShardId> shards) {
    public static final Retention NONE = new Retention(Indexes.ADDITIONAL, Set.of());

    /** The payload indexes that stay as they are. */
    public enum Indexes {
      NONE,
      /** Those on fields for which the source has no index. */
      ADDITIONAL,
      /** All, because the existing replicas have priority. */
      ALL
    }
  }
}
