package io.sampo.cluster.control.metadata;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.cluster.control.catalog.CatalogChange;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The position and ownership of the coordinator's journal.
 *
 * @param fencingToken incremented whenever a coordinator takes ownership of the journal; appends
 *     must carry the current value
 * @param holder the id of the current owner, or null if there has been none
 * @param sequence the sequence number of the last change
 * @param writer the id of the writer of the last append, or null if there has been none
 * @param previous the sequence number before the last append
 * @param protocol the peer protocol version that a reader of all changes so far needs. Only
 *     versions from that of 0.5.0 on are meaningful.
 */
public record CoordinatorJournalState(
    @JsonProperty("epoch") long fencingToken,
    @Nullable UUID holder,
    long sequence,
    @Nullable UUID writer,
    long previous,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int protocol) {
  public static final CoordinatorJournalState NONE =
      new CoordinatorJournalState(0, null, 0, null, 0, 0);

  CoordinatorJournalState acquired(UUID by) {
    return new CoordinatorJournalState(fencingToken + 1, by, sequence, writer, previous, protocol);
  }

  CoordinatorJournalState appended(UUID by, List<CatalogChange> changes) {
    int needed =
        changes.stream()
            .flatMap(change -> change.events().stream())
            .mapToInt(EventProtocols::neededBy)
            .reduce(protocol, Math::max);
    return new CoordinatorJournalState(
        fencingToken, holder, sequence + changes.size(), by, sequence, needed);
  }
}
