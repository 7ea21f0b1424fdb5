package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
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

  /** The number of transfers of small shards that count as one toward a limit. */
  public static final int BATCH_SIZE = 32;

  /** Returns the settings for the transfer of a small shard. */
  public ShardTransferSettings batched() {
    return new ShardTransferSettings(
        incoming == null ? null : incoming * BATCH_SIZE,
        outgoing == null ? null : outgoing * BATCH_SIZE,
        method);
  }

  /** Returns true if another transfer between the two peers is within the limits. */
  public boolean allows(List<TransferEntry> running, PeerId from, PeerId to) {
    return isBelow(incoming, running, other -> other.to() == to.value())
        && isBelow(outgoing, running, other -> other.from() == from.value());
  }

  private static boolean isBelow(
      @Nullable Integer limit, List<TransferEntry> running, Predicate<TransferEntry> counted) {
    return limit == null || running.stream().filter(counted).count() < limit;
  }
}
