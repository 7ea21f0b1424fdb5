package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides the changes of a shard's incarnation. They are explicit events, so that a log written by
 * an older release is replayed without any.
 */
public final class IncarnationRules {
  private IncarnationRules() {}

  /** Returns the peers whose replicas a restore carries over: those that get every write. */
  public static List<PeerId> carriedOver(CollectionEntry entry, ShardId shard) {
    return TransferRules.set(entry, shard).states().entrySet().stream()
        .filter(replica -> replica.getValue() != ReplicaState.DEAD)
        .map(Map.Entry::getKey)
        .filter(peer -> !entry.isFilled(shard, peer))
        .toList();
  }

  /** Starts an incarnation, and aborts the transfers whose targets therefore lose their data. */
  static CatalogCommandDecision restore(
      CatalogState state, CollectionEntry entry, ShardId shard, PeerId by, long replacedIn) {
    var carriedOver = carriedOver(entry, shard);
    if (carriedOver.isEmpty()) {
      return TransferRules.reject("Shard %s has no active replica".formatted(shard));
    }
    var events = new ArrayList<CatalogEvent>();
    for (var transfer : entry.transfers()) {
      if (transfer.shard() == shard.value() && transfer.toShard() == null) {
        TransferRules.addAbort(state, entry, transfer, events);
      }
    }
    var inherited = new TreeMap<Long, Long>();
    carriedOver.forEach(
        peer -> inherited.put(peer.value(), entry.epochsOf(shard).minIncarnation(peer)));
    inherited.computeIfPresent(by.value(), (_, earliest) -> Math.max(earliest, replacedIn));
    events.add(raise(TransferRules.next(state, events), entry, shard, inherited));
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  /**
   * Makes the files on {@code peer} the shard's only Active replica. They may be those of a dropped
   * replica, which the catalog does not list, so the sender must have seen that they are open.
   */
  static CatalogCommandDecision promote(
      CatalogState state,
      CollectionEntry entry,
      ShardId shard,
      PeerId peer,
      CatalogCommand.ReviveShard.Renewal.Promote promotion) {
    for (var replica : TransferRules.set(entry, shard).states().entrySet()) {
      if (isInSync(replica.getValue()) && !promotion.lost().contains(replica.getKey())) {
        return TransferRules.reject(
            "Shard %s has an in-sync replica on peer %s".formatted(shard, replica.getKey()));
      }
    }
    if (entry.transfers().stream()
        .anyMatch(
            move -> !move.sync() && move.shard() == shard.value() && move.to() == peer.value())) {
      return TransferRules.reject(
          "The replica on peer %s is the target of an unfinished move".formatted(peer));
    }
    var resharding = entry.resharding();
    if (resharding != null && resharding.stage().mayAbort()) {
      // The replica may lack migrated points, which their source would then delete.
      return TransferRules.reject("Abort the resharding of %s first".formatted(entry.name()));
    }
    var events = ReplicaCommandRules.leaveOnly(state, entry, shard, peer);
    events.add(
        new CatalogEvent.ReplicaStateSet(
            TransferRules.next(state, events),
            entry.name(),
            shard.value(),
            peer.value(),
            ReplicaState.ACTIVE));
    var inherited = Map.of(peer.value(), entry.epochsOf(shard).minIncarnation(peer));
    events.add(raise(TransferRules.next(state, events), entry, shard, inherited));
    var id = entry.replica(shard);
    var keys = new ArrayList<CatalogCommand.SetKey>();
    keys.add(new PossibleLoss(id, "a stale copy on peer %s was promoted".formatted(peer)).record());
    if (promotion.arrival() > 0) {
      keys.add(Arrivals.report(state, peer, Map.of(id, promotion.arrival())));
    }
    for (var key : keys) {
      events.add(
          new CatalogEvent.KeySet(
              TransferRules.next(state, events), key.key(), Objects.requireNonNull(key.json())));
    }
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  static CollectionEntry raised(
      CollectionEntry entry, int shard, long index, Map<Long, Long> inherited) {
    var resharding = entry.resharding();
    boolean isAdded = resharding != null && resharding.up() && resharding.changes(shard);
    return entry.withEpochs(shard, epochs -> epochs.withIncarnation(index, inherited, isAdded));
  }

  /**
   * Returns what to append to the error for a shard without a usable in-sync replica: how to use a
   * listener's copy, or nothing if there is none.
   */
  public static String listenerAdvice(CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, ReplicaState.LISTENER::equals)
        .findFirst()
        .map(peer ->
            ". The listener %s has a copy, which may lack the latest writes: take a snapshot there, or run 'sampo promote-replica %s %s'"
                .formatted(peer, entry.name(), shard))
        .orElse("");
  }

  /** Returns true if a replica in this state has every acknowledged write. */
  public static boolean isInSync(ReplicaState state) {
    return state.mayLeadWrites() || state == ReplicaState.INITIALIZING;
  }

  /** Returns the event that starts an incarnation, in which only the inherited files count. */
  static CatalogEvent raise(
      long index, CollectionEntry entry, ShardId shard, Map<Long, Long> inherited) {
    return new CatalogEvent.IncarnationRaised(
        index, entry.name(), shard.value(), new TreeMap<>(inherited));
  }
}
