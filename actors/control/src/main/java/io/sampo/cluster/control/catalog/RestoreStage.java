package io.sampo.cluster.control.catalog;

import java.util.Locale;

/// The stages of a restore. Their names are stored in the catalog.
///
/// | Stage | Next |
/// |---|---|
/// | validating | preparing |
/// | preparing | copying |
/// | copying | the next shard, installing, replaying, replicating; preparing if a shard is lost |
/// | installing | copying the next shard; preparing if that replica is lost |
/// | replaying | replicating; preparing if a shard is lost |
/// | replicating | finished; preparing if a shard is lost |
/// | discarding | none: the collection is deleted |
///
/// Each of the first six can also end as failed or aborted, or in discarding. A fork only copies,
/// and then finishes.
public enum RestoreStage {
  /** Peers download and check all shards of a backup. No point has changed yet. */
  VALIDATING,
  /** Missing shard keys, lost shards and payload indexes are created. */
  PREPARING,
  /** A shard's files are brought to one of its peers, or its points are written. */
  COPYING,
  /** One replica takes the files. The shard's other replicas are Dead, and it has no transfers. */
  INSTALLING,
  /** Archived operations are applied, in a restore to a moment. */
  REPLAYING,
  /** The other replicas are rebuilt from the restored ones. */
  REPLICATING,
  /** The restore has ended early, and the collection that it created is being deleted. */
  DISCARDING,
  FINISHED,
  FAILED,
  ABORTED;

  public boolean isRunning() {
    return switch (this) {
      case VALIDATING, PREPARING, COPYING, INSTALLING, REPLAYING, REPLICATING, DISCARDING -> true;
      case FINISHED, FAILED, ABORTED -> false;
    };
  }

  /** Returns the stage's name in the REST API and in logs. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
