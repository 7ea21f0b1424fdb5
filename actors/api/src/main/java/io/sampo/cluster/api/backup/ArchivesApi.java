package io.sampo.cluster.api.backup;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The archived operations of collections, and restores to a moment. Any peer serves the archives of
 * all reachable peers. Thread-safe.
 */
public interface ArchivesApi {
  /**
   * What can be restored of one collection.
   *
   * @param id the collection's id, which differs if the name is reused
   * @param active true if this cluster is archiving the collection
   */
  record Archive(UUID id, String collection, boolean active, long retainSec, List<Range> ranges) {}

  /**
   * Moments that can all be restored, with both ends included.
   *
   * @param endReason why the range no longer grows, if that is recorded
   */
  record Range(Instant from, Instant to, @Nullable String endReason) {}

  /**
   * How current the archive of a collection is.
   *
   * @param peerId the peer that archives it, if there is one
   * @param ageSec the time since the newest restorable moment or, without one, since archiving
   *     began; {@code null} if that peer does not respond
   * @param damage a lost or damaged file, or a second writer, that was found within the last day
   * @param intervalSec the time between two chunks, for metrics
   */
  record Status(
      String collection,
      @Nullable Long peerId,
      @Nullable Double ageSec,
      boolean overdue,
      @Nullable String error,
      @Nullable String damage,
      @JsonIgnore double intervalSec) {}

  /** The outcome of a restore of {@code collection} under the new name {@code as}. */
  record Restored(String collection, Instant at, String as) {}

  /**
   * Lists the archives by collection name, including those of deleted collections. Warns of missing
   * peers.
   */
  CompletionStage<List<Archive>> list(Consumer<String> warnings);

  /** Describes every collection with {@code sampo_changes}, without a request to the store. */
  CompletionStage<List<Status>> status();

  /** Describes the collections that this peer archives. Cheap. */
  List<Status> localStatus();

  /**
   * Creates a collection with what another one held at a moment. An error leaves nothing behind.
   * Warns of each placement of a shard key that cannot be kept.
   *
   * @param source a collection, an alias or the id of an archive; optional if there is only one
   * @param at a time as a person has typed it
   */
  CompletionStage<Restored> restore(
      @Nullable String source, String at, String name, Consumer<String> warnings);

  /** Deletes an archive that is not active, with its base backups. */
  CompletionStage<Boolean> delete(String nameOrId);
}
