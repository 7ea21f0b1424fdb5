package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides the changes of a shard's incarnation. They are explicit events, so that a log written by
 * an older release is replayed without any.
 */
public final class IncarnationRules {
  private IncarnationRules() {}

  /** Returns the peers whose replicas a restore carries over: those that get every write. */
  public static List<PeerId> carriedOver(CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, state -> state != ReplicaState.DEAD)
        .filter(peer -> !entry.isFilled(shard, peer))
        .toList();
  }

  /** Starts an incarnation, and aborts the transfers whose targets therefore lose their data. */
  static void restore(
      CatalogDraft draft, CollectionEntry entry, ShardId shard, PeerId by, long replacedIn) {
    var carriedOver = carriedOver(entry, shard);
    if (carriedOver.isEmpty()) {
      throw badRequest("Shard %s has no active replica".formatted(shard));
    }
    TransferRules.abortAll(
        draft, entry, copy -> copy.shard() == shard.value() && copy.toShard() == null);
    var inherited = new TreeMap<Long, Long>();
    carriedOver.forEach(
        peer -> inherited.put(peer.value(), entry.epochsOf(shard).minIncarnation(peer)));
    inherited.computeIfPresent(by.value(), (_, earliest) -> Math.max(earliest, replacedIn));
    raise(draft, entry, shard, inherited);
  }

  /**
   * Makes the files on {@code peer} the shard's only Active replica. They may be those of a dropped
   * replica, which the catalog does not list, so the sender must have seen that they are open.
   */
  static void promote(
      CatalogDraft draft,
      CollectionEntry entry,
      ShardId shard,
      PeerId peer,
      CatalogCommand.ReviveShard.Renewal.Promote promotion) {
    for (var other : entry.holders(shard, IncarnationRules::isInSync).toList()) {
      if (!promotion.lost().contains(other)) {
        throw badRequest("Shard %s has an in-sync replica on peer %s".formatted(shard, other));
      }
    }
    if (entry.isMovedTo(shard, peer)) {
      throw badRequest(
          "The replica on peer %s is the target of an unfinished move".formatted(peer));
    }
    var resharding = entry.resharding();
    if (resharding != null && resharding.stage().mayAbort()) {
      // The replica may lack migrated points, which their source would then delete.
      throw badRequest("Abort the resharding of %s first".formatted(entry.name()));
    }
    ReplicaCommandRules.leaveOnly(draft, entry, shard, peer);
    draft.setReplica(entry, shard, peer, ReplicaState.ACTIVE);
    raise(draft, entry, shard, Map.of(peer.value(), entry.epochsOf(shard).minIncarnation(peer)));
    var id = entry.replica(shard);
    var loss =
        new PossibleLoss(id, "a stale copy on peer %s was promoted".formatted(peer)).record();
    draft.setKey(loss.key(), loss.json());
    if (promotion.arrival() > 0) {
      var report = Arrivals.report(draft.state(), peer, Map.of(id, promotion.arrival()));
      draft.setKey(report.key(), report.json());
    }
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

  /** Starts an incarnation, in which only the inherited files count. */
  static void raise(
      CatalogDraft draft, CollectionEntry entry, ShardId shard, Map<Long, Long> inherited) {
    draft.add(
        new CatalogEvent.IncarnationRaised(
            draft.next(), entry.name(), shard.value(), new TreeMap<>(inherited)));
  }
}
