package io.sampo.cluster.api.backup;

import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The archived operations of collections, and restores to a moment. Any peer serves the archives of
 * all reachable peers. Times are epoch milliseconds. Thread-safe.
 */
public interface ArchivesApi {
  /**
   * What can be restored of one collection.
   *
   * @param id the collection's id, which differs if the name is reused
   * @param isActive true if this cluster is archiving the collection
   */
  record Archive(
      UUID id, String collection, boolean isActive, long retainSec, List<Range> ranges) {}

  /**
   * Moments that can all be restored, with both ends included.
   *
   * @param endReason why the range no longer grows, if that is recorded
   */
  record Range(long fromMillis, long toMillis, @Nullable String endReason) {}

  /**
   * How current the archive of a collection is.
   *
   * @param peer the peer that archives it, if there is one
   * @param ageMillis the time since the newest restorable moment or, without one, since archiving
   *     began; {@code null} if that peer does not respond
   * @param damage a lost or damaged file, or a second writer, that was found within the last day
   */
  record Status(
      String collection,
      @Nullable PeerId peer,
      @Nullable Long ageMillis,
      long intervalMillis,
      @Nullable String error,
      @Nullable String damage) {
    private static final long MAX_AGE_MILLIS = 300_000;

    public boolean overdue() {
      return ageMillis == null || ageMillis > Math.max(MAX_AGE_MILLIS, 2 * intervalMillis);
    }
  }

  /** The outcome of a restore of {@code source} into the new {@code collection}. */
  record Restored(String source, String collection, long atMillis) {}

  /** Lists the archives by collection name, including those of deleted collections. */
  CompletionStage<List<Archive>> list();

  /** Describes every collection with {@code sampo_changes}, without a request to the store. */
  CompletionStage<List<Status>> status();

  /** Describes the collections that this peer archives. Cheap. */
  List<Status> localStatus();

  /**
   * Creates a collection with what another one held at a moment. An error leaves nothing behind.
   *
   * @param source a collection, an alias or the id of an archive; optional if there is only one
   * @param at a time as a person has typed it
   */
  CompletionStage<Restored> restore(@Nullable String source, String at, String name);

  /** Deletes an archive that is not active, with its base backups. */
  CompletionStage<Boolean> delete(String nameOrId);
}
