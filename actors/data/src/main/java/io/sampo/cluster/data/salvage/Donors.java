package io.sampo.cluster.data.salvage;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Has all other peers open what they have of a shard, until it is closed. Methods block. */
final class Donors implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final SalvageContext context;
  private final ReplicaId id;
  private final CollectionEntry entry;
  private final Map<PeerId, SalvageCalls.Offer> offers =
      new TreeMap<>(Comparator.comparingLong(PeerId::value));
  private final List<PeerId> silent;

  Donors(SalvageContext context, ReplicaId id) {
    this.context = context;
    this.id = id;
    entry = context.require(id);
    offers.putAll(
        context.askOthers(SalvageCalls.OPEN, SalvageCalls.Inquiry.of(entry, id.shard())).byPeer());
    silent =
        entry
            .holders(id.shard(), _ -> true)
            .filter(peer -> !peer.equals(context.self()) && !offers.containsKey(peer))
            .toList();
    offers.values().removeIf(offer -> offer.holes() == null);
  }

  ReplicaId id() {
    return id;
  }

  /** Returns the collection as all donors have confirmed it. */
  CollectionEntry entry() {
    return entry;
  }

  boolean isEmpty() {
    return offers.isEmpty();
  }

  List<Donor> read() {
    return offers.entrySet().stream()
        .map(offer -> new Donor(context, offer.getKey(), id, offer.getValue()))
        .toList();
  }

  boolean haveAllResponded() {
    return silent.isEmpty();
  }

  /** Fails unless every peer with a replica of the shard has responded. */
  void requireAll() {
    if (!silent.isEmpty()) {
      throw RejectedException.shardUnavailable(
          "peer %s may have the missing points of shard %s, but does not respond. Start or upgrade it, or drop its replica"
              .formatted(silent.getFirst(), id.shard()));
    }
  }

  @Override
  public void close() {
    Futures.join(context.peers().askAll(offers.keySet(), SalvageCalls.CLOSE, id, CLOSE_TIMEOUT));
  }
}
