package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand.SetKey;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.storage.model.PeerId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a draining peer is with handing its backups, archives and snapshots to another. That peer
 * stores it in the catalog, and the balancer waits for it.
 *
 * @param error why the last attempt has failed
 */
public record StoreHandover(boolean done, @Nullable String error) {
  public static final StoreHandover PENDING = new StoreHandover(false, null);
  public static final StoreHandover DONE = new StoreHandover(true, null);

  public static Optional<StoreHandover> of(CatalogState state, PeerId peer) {
    return state.value(key(peer), StoreHandover.class);
  }

  public static SetKey set(PeerId peer, @Nullable StoreHandover handover) {
    return new SetKey(key(peer), handover == null ? null : CatalogCodec.text(handover));
  }

  private static String key(PeerId peer) {
    return CatalogState.DRAIN_PREFIX + peer + "/store";
  }
}
