package io.sampo.cluster.control.metadata;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The position and ownership of the coordinator's journal.
 *
 * @param epoch the fencing token, incremented whenever a coordinator takes ownership of the
 *     journal; appends must carry the current value
 * @param holder the id of the current owner, or null if there has been none
 * @param sequence the sequence number of the last change
 * @param writer the id of the writer of the last append, or null if there has been none
 * @param previous the sequence number before the last append
 */
public record CoordinatorJournalState(
    long epoch, @Nullable UUID holder, long sequence, @Nullable UUID writer, long previous) {
  public static final CoordinatorJournalState NONE =
      new CoordinatorJournalState(0, null, 0, null, 0);

  CoordinatorJournalState acquired(UUID by) {
    return new CoordinatorJournalState(epoch + 1, by, sequence, writer, previous);
  }

  CoordinatorJournalState appended(UUID by, int changes) {
    return new CoordinatorJournalState(epoch, holder, sequence + changes, by, sequence);
  }
}
