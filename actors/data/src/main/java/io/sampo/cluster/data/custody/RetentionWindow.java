package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides how long a peer keeps the files of points that it has given to another one. Snapshots of
 * two volumes are never simultaneous, so the receiver's may be from before it had the points.
 *
 * @param hasRoom returns false while the disk is low; must not block
 * @param isCurrent returns true if no peer has a later catalog
 */
public record RetentionWindow(
    PeerId self,
    Duration length,
    LongSupplier nanoTime,
    BooleanSupplier hasRoom,
    Supplier<CatalogState> catalog,
    BooleanSupplier isCurrent) {

  /** Returns true if files that were given away at this time must still be kept. */
  boolean covers(long sinceNanos) {
    return (nanoTime.getAsLong() - sinceNanos < length.toNanos() || !isCurrent.getAsBoolean())
        && isOpen();
  }

  /** Returns true if this peer retains anything at present. */
  boolean isOpen() {
    return length.isPositive() && hasRoom.getAsBoolean() && !isDrained();
  }

  /** A drained peer is about to be removed, after which it deletes nothing. */
  private boolean isDrained() {
    var state = catalog.get();
    return !state.hostingPeers().contains(self.value())
        && BalancerState.of(state.keys()).draining().contains(self);
  }
}
