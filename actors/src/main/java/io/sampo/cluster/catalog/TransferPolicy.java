package io.sampo.cluster.catalog;

import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.TransferMethod;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How replicas travel where no client says it. The limits count the transfers of one collection,
 * and hold back only those that bring Dead replicas back.
 *
 * @param incoming most transfers to one peer at a time; {@code null} = any number
 * @param outgoing the same from one peer
 * @param method {@code null} = the log for a Dead replica, files for a new one
 */
public record TransferPolicy(
    @Nullable Integer incoming, @Nullable Integer outgoing, @Nullable TransferMethod method) {
  public static final TransferPolicy DEFAULT = new TransferPolicy(1, 1, null);

  /** Whether one more may begin between these. */
  public boolean allows(CollectionEntry entry, PeerId from, PeerId to) {
    return isBelow(incoming, entry, other -> other.to() == to.value())
        && isBelow(outgoing, entry, other -> other.from() == from.value());
  }

  private static boolean isBelow(
      @Nullable Integer limit, CollectionEntry entry, Predicate<TransferEntry> counted) {
    return limit == null || entry.transfers().stream().filter(counted).count() < limit;
  }
}
