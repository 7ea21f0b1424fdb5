package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A collection's running or last restore. A fork is a restore from another collection.
 *
 * @param started the index of the event that started it
 * @param since the index of the event that began the current step, which fences earlier steps
 * @param created true if the restore has created the collection
 * @param incomplete true while the collection may hold only a part of what was to be restored
 * @param error why the step is being repeated, or why the restore has ended early
 * @param newShards the shards of the keys that it has added to a collection that existed
 * @param keepsClosed true if a collection that it has created also rejects requests after a
 *     failure. Under 0.3.0 it served them, so clients may depend on it.
 * @param missing the shards that this or an earlier restore has created, and no snapshot has filled
 */
public record RestoreEntry(
    Job job,
    Step step,
    long started,
    long since,
    boolean created,
    boolean incomplete,
    @Nullable Rejection error,
    @JsonInclude(Include.NON_EMPTY) List<ShardRange> newShards,
    @JsonInclude(Include.NON_DEFAULT) boolean keepsClosed,
    @JsonInclude(Include.NON_EMPTY) List<Integer> missing) {

  /** Beyond this, the last range grows, and also covers keys that clients have created. */
  private static final int MAX_RANGES = 256;

  public RestoreEntry {
    newShards = newShards == null ? List.of() : List.copyOf(newShards); // 0.3.0 stores none
    missing = missing == null ? List.of() : List.copyOf(missing);
  }

  /** The shard ids from {@code first} to {@code last}, inclusive. */
  public record ShardRange(int first, int last) {}

  /**
   * A request to restore one or more collections, which take their turns.
   *
   * @param position the number of its collections that are finished
   */
  public record Job(UUID id, Source source, int position, int collections) {
    /** A job for a single collection. */
    Job(UUID id, Source source) {
      this(id, source, 0, 1);
    }

    /** Returns the job at its next collection, if there is one. */
    public Optional<Job> next() {
      return position + 1 < collections
          ? Optional.of(new Job(id, source, position + 1, collections))
          : Optional.empty();
    }

    /** Returns true if it never takes over a collection, and leaves none behind if it fails. */
    public boolean makesCopy() {
      return source instanceof Source.Backup backup
          ? backup.target() != null
          : !(source instanceof Source.Snapshot);
    }
  }

  /** Where the shards come from. */
  public sealed interface Source {
    /**
     * A backup, which every peer with the same store can read.
     *
     * @param collections those to restore; empty for all
     * @param target the name of the new collection that takes the only one of them
     */
    record Backup(
        String name,
        List<String> collections,
        @JsonInclude(Include.NON_NULL) @Nullable String target)
        implements Source {}

    /** A snapshot that one peer has received, and retains until the restore ends. */
    record Snapshot() implements Source {}

    /**
     * Another collection, whose replicas link their files into the replicas on the same peers.
     *
     * @param deletion the {@link KeptDeletion} whose files are linked instead, or 0
     */
    record Fork(UUID collection, String name, @JsonInclude(Include.NON_DEFAULT) long deletion)
        implements Source {}

    /**
     * A collection at a moment: a base backup and the chunks that follow it in an archive's chain.
     *
     * @param target the name of the new collection
     * @param baseMillis when the backup started
     * @param baseIndex a catalog index from which the backup's shards kept their incarnations
     * @param baseChunk the last chunk that the backup covers
     */
    record Archive(
        UUID collection,
        String name,
        UUID chain,
        long atMillis,
        String target,
        String backup,
        long baseMillis,
        long baseIndex,
        long baseChunk,
        long lastChunk)
        implements Source {}
  }

  /**
   * The next piece of work.
   *
   * @param peer the peer that reads the source and does the work
   * @param done the shards that have passed the stage, of {@code total}; in a replay, the chunks
   * @param installation present in the stage {@link RestoreStage#INSTALLING}
   */
  public record Step(
      PeerId peer, RestoreStage stage, int done, int total, @Nullable Installation installation) {

    public Step(PeerId peer, RestoreStage stage, int done, int total) {
      this(peer, stage, done, total, null);
    }

    public Step at(RestoreStage next, int shardsDone) {
      return new Step(peer, next, shardsDone, total);
    }

    public Step installing(ShardId shard, PeerId holder) {
      return new Step(peer, RestoreStage.INSTALLING, done, total, new Installation(shard, holder));
    }

    public Step on(PeerId other) {
      return new Step(other, stage, done, total, installation);
    }
  }

  /** The shard whose files are being replaced, and the peer of its only remaining replica. */
  public record Installation(ShardId shard, PeerId holder) {}

  public RestoreStage stage() {
    return step.stage();
  }

  /** Returns the collection that is forked, unless this is the restore of a backup or snapshot. */
  public Optional<Source.Fork> fork() {
    return job.source() instanceof Source.Fork fork ? Optional.of(fork) : Optional.empty();
  }

  /** Returns the collection that is forked, unless that is a deleted one. */
  Optional<Source.Fork> liveFork() {
    return fork().filter(fork -> fork.deletion() == 0);
  }

  /** Returns the shards that a fork fills: all, or those of the one shard key that it has added. */
  public List<ShardId> forkedShards(CollectionEntry entry) {
    return created
        ? entry.shardIds()
        : ReshardingRules.shards(
            entry, entry.keyOf(new ShardId(newShards.getFirst().first())).orElseThrow());
  }

  /** Returns true for a restore to a moment. */
  public boolean replays() {
    return job.source() instanceof Source.Archive;
  }

  /** Returns true while it runs, and after a failure that has left the collection incomplete. */
  public boolean needsAttention() {
    return stage().isRunning() || incomplete;
  }

  /** Returns true if it has created the collection, and has not filled it yet. */
  public boolean fillsCollection() {
    return created && (stage().isRunning() || (incomplete && keepsClosed));
  }

  /** Returns true if it has added the shard key to the collection, and has not filled it yet. */
  public boolean fills(ShardKeyEntry key) {
    int shard = key.firstShard();
    return needsAttention()
        && newShards.stream().anyMatch(range -> range.first() <= shard && shard <= range.last());
  }

  /** Adds the shards of a new key, whose ids are higher than all others. */
  RestoreEntry withNewShards(int first, int last) {
    var ranges = new ArrayList<>(newShards);
    boolean extendsLast =
        !ranges.isEmpty() && (ranges.getLast().last() + 1 == first || ranges.size() == MAX_RANGES);
    int from = extendsLast ? ranges.removeLast().first() : first;
    ranges.add(new ShardRange(from, last));
    return new RestoreEntry(
        job, step, started, since, created, incomplete, error, ranges, keepsClosed, missing);
  }

  /** Returns true if the shard's files are being replaced. */
  public boolean installs(ShardId shard) {
    var installation = step.installation();
    return installation != null && installation.shard().equals(shard);
  }
}
