package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.TransferMethod;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The default transfer method and the concurrency limits for automatic recovery. Every transfer of
 * a collection counts toward the limits. Only transfers that recover Dead replicas are delayed when
 * a limit is reached.
 *
 * @param incoming maximum concurrent transfers to one peer; {@code null} means unlimited
 * @param outgoing maximum concurrent transfers from one peer; {@code null} means unlimited
 * @param method {@code null} means a WAL delta for a Dead replica and a snapshot for a new one
 */
public record ShardTransferSettings(
    @Nullable Integer incoming, @Nullable Integer outgoing, @Nullable TransferMethod method) {
  public static final ShardTransferSettings DEFAULT = new ShardTransferSettings(1, 1, null);

  /** Returns true if another transfer between the two peers is within the limits. */
  public boolean allows(CollectionEntry entry, PeerId from, PeerId to) {
    return isBelow(incoming, entry, other -> other.to() == to.value())
        && isBelow(outgoing, entry, other -> other.from() == from.value());
  }

  private static boolean isBelow(
      @Nullable Integer limit, CollectionEntry entry, Predicate<TransferEntry> counted) {
    return limit == null || entry.transfers().stream().filter(counted).count() < limit;
  }
}
