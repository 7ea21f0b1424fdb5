package io.sampo.cluster.monitoring.overview;

import static io.sampo.cluster.api.monitoring.ClusterEvent.Severity.INFO;
import static io.sampo.cluster.api.monitoring.ClusterEvent.Severity.WARNING;

import io.sampo.cluster.api.monitoring.ClusterEvent.Change;
import io.sampo.cluster.api.monitoring.ClusterEvent.Kind;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Derives cluster events for operators by comparing two versions of the catalog. The Raft log
 * cannot be used for this, because a peer that catches up from a snapshot skips log entries.
 */
final class CatalogDiffEventBuilder {
  private final List<Change> changes = new ArrayList<>();

  private CatalogDiffEventBuilder() {}

  static List<Change> between(CatalogState before, CatalogState after, List<PeerId> members) {
    var diff = new CatalogDiffEventBuilder();
    for (var change : after.changesSince(before)) {
      var old = change.before();
      if (old == null) {
        diff.collection(Kind.COLLECTION_CREATED, change.entry(), "was created");
      } else if (change.after() == null) {
        diff.collection(Kind.COLLECTION_DELETED, old, "was deleted");
      } else {
        diff.compare(old, change.entry());
      }
    }

    if (!before.keys().equals(after.keys())) {
      diff.drains(
          BalancerState.of(before.keys()).draining(),
          BalancerState.of(after.keys()).draining(),
          members);
    }
    return diff.changes;
  }

  private void drains(Set<PeerId> before, Set<PeerId> after, List<PeerId> members) {
    for (var peer : members) {
      if (before.contains(peer) != after.contains(peer)) {
        changes.add(
            after.contains(peer)
                ? PeerLivenessSnapshot.change(Kind.DRAIN_STARTED, INFO, peer, "is being drained")
                : PeerLivenessSnapshot.change(
                    Kind.DRAIN_CANCELLED, INFO, peer, "is no longer being drained"));
      }
    }
  }

  private void compare(CollectionEntry old, CollectionEntry entry) {
    if (old.hasSameReshardingState(entry) && !settingsOf(old).equals(settingsOf(entry))) {
      collection(Kind.COLLECTION_UPDATED, entry, "has new settings");
    }
    if (!old.indexes().equals(entry.indexes())) {
      collection(Kind.COLLECTION_UPDATED, entry, "has changed payload indexes");
    }
    resharding(old, entry);
    transfers(old, entry);
    for (var change : entry.shards().changesSince(old.shards())) {
      int shard = change.key();
      var before = old.shards().getOrDefault(shard, Map.of());
      var after = entry.shards().getOrDefault(shard, Map.of());
      for (long peer : union(before.keySet(), after.keySet())) {
        replica(entry.name(), shard, peer, before.get(peer), after.get(peer));
      }
    }
  }

  /**
   * Returns a configuration without its {@code metadata}, where clients keep data of their own,
   * such as the progress of a load. The settings that a client sets there are also stored apart.
   */
  private static CollectionConfig settingsOf(CollectionEntry entry) {
    return entry.config().withMetadata(null);
  }

  private void resharding(CollectionEntry old, CollectionEntry entry) {
    var before = old.resharding();
    var after = entry.resharding();
    if (before != null && after != null && before.number() == after.number()) {
      if (before.stage() != after.stage()) {
        collection(
            Kind.RESHARDING_ADVANCED, entry, "reached resharding stage " + after.stage().label());
      }
      return;
    }
    if (before != null) {
      if (entry.ring() >= before.number()) {
        collection(Kind.RESHARDING_FINISHED, entry, "was resharded");
      } else {
        collection(Kind.RESHARDING_ABORTED, entry, "keeps its shards: resharding was aborted");
      }
    }
    if (after != null) {
      collection(
          Kind.RESHARDING_STARTED,
          entry,
          "is being resharded to %s %s"
              .formatted(
                  after.up() ? "add" : "remove",
                  after.furtherShards() == null
                      ? "shard " + after.shard()
                      : after.shards().size() + " shards"));
    }
  }

  private void transfers(CollectionEntry old, CollectionEntry entry) {
    for (var transfer : old.transfers()) {
      if (!entry.transfers().contains(transfer)) {
        var target = entry.stateAt(new PeerId(transfer.to()), new ShardId(transfer.target()));
        if (target.filter(ReplicaState::isActive).isPresent()) {
          transfer(Kind.TRANSFER_FINISHED, "Finished", entry.name(), transfer);
        } else {
          transfer(Kind.TRANSFER_ABORTED, "Aborted", entry.name(), transfer);
        }
      }
    }
    for (var transfer : entry.transfers()) {
      if (!old.transfers().contains(transfer)) {
        transfer(Kind.TRANSFER_STARTED, "Started", entry.name(), transfer);
      }
    }
  }

  private void transfer(Kind kind, String verb, String collection, TransferEntry transfer) {
    var message =
        "%s %s shard %s of %s from peer %s to peer %s (%s)"
            .formatted(
                verb,
                transfer.sync() ? "copying" : "moving",
                transfer.shard(),
                collection,
                transfer.from(),
                transfer.to(),
                transfer.method().label());
    changes.add(
        new Change(
            kind,
            kind == Kind.TRANSFER_ABORTED ? WARNING : INFO,
            message,
            collection,
            transfer.shard(),
            transfer.to()));
  }

  private void replica(
      String collection,
      int shard,
      long peer,
      @Nullable ReplicaState before,
      @Nullable ReplicaState after) {
    // Skip Initializing to Active. Every new replica makes this transition, so these events would
    // crowd out the others.
    if (before == after || (before == ReplicaState.INITIALIZING && after == ReplicaState.ACTIVE)) {
      return;
    }
    var kind = Kind.REPLICA_REMOVED;
    var predicate = "was removed";
    if (after != null) {
      kind = before == null ? Kind.REPLICA_ADDED : Kind.REPLICA_CHANGED;
      predicate = (before == null ? "was added as " : "is now ") + after.label();
    }
    var message = "Shard %s of %s on peer %s %s".formatted(shard, collection, peer, predicate);
    changes.add(
        new Change(
            kind, after == ReplicaState.DEAD ? WARNING : INFO, message, collection, shard, peer));
  }

  private void collection(Kind kind, CollectionEntry entry, String predicate) {
    changes.add(
        new Change(
            kind, INFO, "Collection " + entry.name() + " " + predicate, entry.name(), null, null));
  }

  private static <T extends Comparable<T>> Set<T> union(Set<T> first, Set<T> second) {
    var union = new TreeSet<>(first);
    union.addAll(second);
    return union;
  }
}
