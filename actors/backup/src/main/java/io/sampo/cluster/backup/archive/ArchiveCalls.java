package io.sampo.cluster.backup.archive;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.backup.task.Warnings;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The calls between peers that concern archives. The names of the records' components are sent, and
 * must not change.
 */
public final class ArchiveCalls {
  private ArchiveCalls() {}

  /**
   * A range of a chain in a peer's store. It is empty if {@code fromMillis} is later than {@code
   * toMillis}.
   *
   * @param endReason why the range has ended; {@code null} while it grows
   * @param damaged true if it ends at a missing or damaged file
   * @param owner the owner of the chain's session
   * @param startedMillis when the chain began
   * @param misdated true if the clock was ahead during these moments, see {@link Timeline}
   */
  record StoredRange(
      UUID collection,
      UUID chain,
      String name,
      PeerId peer,
      long retainSec,
      long fromMillis,
      long toMillis,
      @Nullable String endReason,
      boolean damaged,
      @Nullable UUID owner,
      long startedMillis,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long era,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean misdated) {
    /** Returns the range with another start. */
    StoredRange from(long millis, boolean isMisdated) {
      return copy(millis, toMillis, endReason, damaged, isMisdated);
    }

    /** Returns the range with another end. */
    StoredRange until(long millis, @Nullable String reason, boolean isDamaged) {
      return copy(fromMillis, millis, reason, isDamaged, misdated);
    }

    /** Returns another range of the same chain. */
    private StoredRange copy(
        long fromMillis,
        long toMillis,
        @Nullable String endReason,
        boolean damaged,
        boolean misdated) {
      return new StoredRange(
          collection,
          chain,
          name,
          peer,
          retainSec,
          fromMillis,
          toMillis,
          endReason,
          damaged,
          owner,
          startedMillis,
          era,
          misdated);
    }
  }

  record Ranges(List<StoredRange> ranges) {}

  /**
   * A collection that a peer archives, with the chain that it writes and its newest moment.
   *
   * @param storedMillis the moment up to which the chain's last stored chunk is complete
   */
  record Archiving(
      UUID collection,
      @Nullable UUID chain,
      long newestMillis,
      long storedMillis,
      ArchiverStatus status) {}

  record ArchivingList(List<Archiving> collections) {}

  /**
   * Lists the chains in the peer's store, except for the known ones.
   *
   * @param collections {@code null} for all
   * @param outline true to read only the descriptors. That is cheaper, but leaves the ends of the
   *     ranges unknown.
   */
  record ListRanges(
      Set<UUID> known,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Set<UUID> collections,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean outline) {}

  static final PeerCall<ListRanges, Ranges> LIST_RANGES =
      PeerTasks.call("list_ranges", ListRanges.class, Ranges.class);

  /**
   * Lists the collections that the peer archives.
   *
   * @param durably true if clients will see the newest moments, which the peer must then store
   *     first
   */
  record ListArchiving(@JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean durably) {}

  static final PeerCall<ListArchiving, ArchivingList> LIST_ARCHIVING =
      PeerTasks.call("list_archiving", ListArchiving.class, ArchivingList.class);

  record OfCollection(UUID collection) {}

  record OfChain(UUID collection, UUID chain) {}

  /** Asks whether the peer's store has a chain. */
  static final PeerCall<OfChain, Boolean> HAS_CHAIN =
      PeerTasks.call("has_chain", OfChain.class, Boolean.class);

  /** Asks whether the chain that the peer writes has a base. */
  static final PeerCall<OfCollection, Boolean> HAS_BASE =
      PeerTasks.call("has_base", OfCollection.class, Boolean.class);

  /** Has the archiver examine the collection's files now. */
  static final PeerCall<OfCollection, Boolean> INSPECT =
      PeerTasks.call("inspect", OfCollection.class, Boolean.class);

  /**
   * Has the peer archive all acknowledged writes now. The response is false if it is not the
   * collection's archiver.
   */
  public record Flush(UUID collection, long untilMillis) {}

  public static final PeerCall<Flush, Boolean> FLUSH =
      PeerTasks.call("flush", Flush.class, Boolean.class);

  /** Deletes a chain and its bases from the peer's store. */
  static final PeerCall<OfChain, Boolean> DELETE_CHAIN =
      PeerTasks.call("delete_chain", OfChain.class, Boolean.class);

  /** Restores a moment of a chain in the peer's store as a new collection. */
  record RestoreMoment(UUID collection, UUID chain, long atMillis, String target) {}

  static final PeerCall<RestoreMoment, Warnings> RESTORE_MOMENT =
      PeerTasks.call("restore_moment_with_warnings", RestoreMoment.class, Warnings.class);

  /** The form that a peer of 0.6.0 sends until it has learned the release of every peer. */
  static final PeerCall<RestoreMoment, Boolean> RESTORE_MOMENT_PLAIN =
      PeerTasks.call("restore_moment", RestoreMoment.class, Boolean.class);

  /** Reads a shard's operations between two encoded version vectors, as one chunk. */
  record ReadOperations(
      UUID collection, ShardLog log, byte[] known, byte[] wanted, long maxBytes) {}

  static final PeerCall<ReadOperations, byte[]> READ_OPERATIONS =
      PeerTasks.call("read_operations", ReadOperations.class, byte[].class);

  /**
   * Has the peer rewrite a replica without its deleted data. The response is false if it has no
   * such replica.
   */
  static final PeerCall<ReplicaId, Boolean> VACUUM =
      PeerTasks.call("vacuum", ReplicaId.class, Boolean.class);
}
