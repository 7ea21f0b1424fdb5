package io.sampo.cluster.upkeep;

import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How all peers stand with the quotas. A write reaches every replica, so one full peer refuses it
 * for all. Any thread.
 */
public final class PeerQuotas {
  private static final long FRESH_NANOS = 1_000_000_000;

  /**
   * What a peer says of itself. The names of the members travel between peers.
   *
   * @param refusal why it takes no more data; {@code null} = it does
   */
  public record Standing(
      @Nullable Integer memoryPercent, @Nullable Integer diskPercent, @Nullable String refusal) {}

  /** Answers to one question, and under which limits it was asked. */
  private record Round(
      QuotaConfig config, long nanos, CompletionStage<Map<PeerId, Standing>> answers) {}

  private final Quotas own;
  private final Supplier<CompletionStage<Map<PeerId, Standing>>> ask;
  private final LongSupplier nanoTime;
  private @Nullable Round last;

  /**
   * Asks nobody while there are no limits.
   *
   * @param ask those that answer soon, this peer among them; none without a cluster
   */
  public PeerQuotas(
      Quotas own, Supplier<CompletionStage<Map<PeerId, Standing>>> ask, LongSupplier nanoTime) {
    this.own = own;
    this.ask = ask;
    this.nanoTime = nanoTime;
  }

  /** As they stand now. */
  public CompletionStage<Map<PeerId, Standing>> all() {
    return ask.get();
  }

  /** Fails if a peer that holds a replica of the collection was full within the last second. */
  public CompletionStage<Void> admit(CollectionEntry collection) {
    var config = own.config();
    if (!config.enabled()) {
      return CompletableFuture.completedFuture(null);
    }
    return recent(config)
        .thenAccept(
            all ->
                all.forEach(
                    (peer, standing) -> {
                      if (standing.refusal() != null && collection.isOn(peer.value())) {
                        throw new RefusedException(
                            new Refusal.InsufficientStorage(standing.refusal() + " Peer: " + peer));
                      }
                    }));
  }

  private synchronized CompletionStage<Map<PeerId, Standing>> recent(QuotaConfig config) {
    long now = nanoTime.getAsLong();
    if (last == null || !last.config().equals(config) || now - last.nanos() >= FRESH_NANOS) {
      last = new Round(config, now, all());
    }
    return last.answers();
  }
}
