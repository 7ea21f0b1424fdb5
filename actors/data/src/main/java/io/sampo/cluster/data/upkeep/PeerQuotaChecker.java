package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the quotas of all peers. A write goes to every replica, so it is rejected if any of their
 * peers is over quota. Thread-safe.
 */
public final class PeerQuotaChecker {
  private static final long FRESH_NANOS = 1_000_000_000;

  /**
   * The cached result of asking all peers for their quota usage, with the quota configuration and
   * the time of the request.
   */
  private record Round(
      QuotaConfig config, long nanos, CompletionStage<Map<PeerId, PeerUsage>> answers) {}

  private final NodeQuotaEnforcer own;
  private final Supplier<CompletionStage<Map<PeerId, PeerUsage>>> ask;
  private final LongSupplier nanoTime;
  private @Nullable Round last;

  /**
   * Creates the checker. While quotas are disabled, it does not query other peers on writes.
   *
   * @param ask polls all peers, including this one, and omits slow ones; empty on a single node
   */
  public PeerQuotaChecker(
      NodeQuotaEnforcer own,
      Supplier<CompletionStage<Map<PeerId, PeerUsage>>> ask,
      LongSupplier nanoTime) {
    this.own = own;
    this.ask = ask;
    this.nanoTime = nanoTime;
  }

  /** Polls the current usage of all peers. */
  public CompletionStage<Map<PeerId, PeerUsage>> all() {
    return ask.get();
  }

  /**
   * Fails if any peer that hosts the collection is over quota. The peers' usage is cached for up to
   * one second.
   */
  public CompletionStage<Void> admit(CollectionEntry collection) {
    var config = own.config();
    if (!config.enabled()) {
      return CompletableFuture.completedFuture(null);
    }
    return recent(config)
        .thenAccept(all ->
            all.forEach((peer, standing) -> {
              if (standing.refusal() != null && collection.isOn(peer.value())) {
                throw RejectedException.insufficientStorage(standing.refusal() + " Peer: " + peer);
              }
            }));
  }

  private synchronized CompletionStage<Map<PeerId, PeerUsage>> recent(QuotaConfig config) {
    long now = nanoTime.getAsLong();
    if (last == null || !last.config().equals(config) || now - last.nanos() >= FRESH_NANOS) {
      last = new Round(config, now, all());
    }
    return last.answers();
  }
}
