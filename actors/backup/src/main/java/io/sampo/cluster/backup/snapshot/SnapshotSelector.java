package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.ShardCapture.Part;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Selects the local replicas for a snapshot: those with a whole copy of their shard. Any other
 * fails the snapshot of a listener, which is taken as the only one. The snapshot of a normal peer
 * is one of several, so it names such shards instead, and fails only if none remains.
 *
 * @param isListener true if this peer's node type is Listener
 */
public record SnapshotSelector(
    BackupContext context, boolean isListener, ListenerCatchUp listener) {
  /** How long a snapshot waits for states that pass by themselves. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(50);

  /** Waits, for a limited time, for replicas that are about to be whole or reachable. Blocks. */
  CatalogState awaitSettled(SnapshotScope scope) {
    context.scheduler().pollUntil(SETTLE_TIMEOUT, POLL, () -> isSettled(scope, context.state()));
    return context.state();
  }

  private boolean isSettled(SnapshotScope scope, CatalogState state) {
    return entries(scope, state).stream()
        .allMatch(entry ->
            !switchesTenant(entry)
                && shards(scope, entry).stream().allMatch(shard -> isSettled(entry, shard)));
  }

  private boolean isSettled(CollectionEntry entry, ShardId shard) {
    boolean opens =
        entry
            .stateAt(context.self(), shard)
            .filter(state -> state.holdsData() || state == ReplicaState.INITIALIZING)
            .isPresent();
    return !opens || (whole(entry, shard).isPresent() && !listener.isCutOff(entry, shard));
  }

  /** A tenant's new key is neither Partial nor whole while it gets its last points. */
  private static boolean switchesTenant(CollectionEntry entry) {
    return entry.transfers().stream()
        .anyMatch(move ->
            move.toShard() != null
                && entry.replicas(new ShardId(move.target())).containsValue(ReplicaState.RECOVERY));
  }

  List<Part> select(SnapshotScope scope, CatalogState state) {
    var parts = entries(scope, state).stream().map(entry -> part(scope, entry)).toList();
    boolean isEmpty = parts.stream().allMatch(part -> part.shards().isEmpty());
    if (isEmpty && scope instanceof SnapshotScope.OfShard(_, var shard)) {
      if (!ReadableShards.of(parts.getFirst().entry()).contains(shard)) {
        throw RejectedException.badInput(
            "Shard " + shard + " is being added or removed; the other shards have its points");
      }
      if (parts.getFirst().entry().stateAt(context.self(), shard).isEmpty()) {
        throw ReplicaFilePinner.notLocal(shard);
      }
    }
    if (isListener || isEmpty) {
      parts.forEach(
          part -> part.omitted().forEach(shard -> requireUnassigned(part.entry(), shard)));
    }
    if (isListener) {
      parts.forEach(part -> requireCopies(part, state, isEmpty));
    }
    return parts;
  }

  /**
   * A listener may lack only the shards that a placement keeps from it, and must have some other.
   */
  private void requireCopies(Part part, CatalogState state, boolean isEmpty) {
    var lacking =
        part.omitted().stream()
            .filter(shard ->
                isEmpty || ShardKeyPlacement.of(state, part.entry(), shard).allows(context.self()))
            .findFirst();
    if (lacking.isPresent()) {
      throw RejectedException.shardUnavailable(
          "the snapshot would lack shard %s of %s, of which this listener has no replica; add one with replicate_shard"
              .formatted(lacking.get(), part.entry().name()));
    }
  }

  /** Returns true if the pinned replica has stayed whole, in the same incarnation. */
  boolean isStillWhole(ReplicaFilePinner.PinnedShard pinned) {
    var shard = pinned.shard();
    return context.state().collection(pinned.entry().uuid()).stream()
        .allMatch(now ->
            (!pinned.files().peer().equals(context.self()) || whole(now, shard).isPresent())
                && now.epochsOf(shard).incarnation()
                    == pinned.entry().epochsOf(shard).incarnation());
  }

  private Part part(SnapshotScope scope, CollectionEntry entry) {
    var unfilled = RestoreRules.unfilled(entry);
    if (unfilled.isPresent() && !(scope instanceof SnapshotScope.OfShard)) {
      throw new RejectedException(unfilled.get());
    }
    var here = new ArrayList<ShardId>();
    var omitted = new ArrayList<ShardId>();
    for (var shard : shards(scope, entry)) {
      // On a normal peer, a damaged replica that is still in sync is substituted.
      var replica = whole(entry, shard).filter(found -> !isListener || found.damage().isEmpty());
      if (replica.isPresent() && RestoreRules.unfilled(entry, shard).isEmpty()) {
        here.add(shard);
      } else if (isListener || entry.stateAt(context.self(), shard).isPresent()) {
        omitted.add(shard);
      }
    }
    return new Part(entry, here, omitted);
  }

  private void requireUnassigned(CollectionEntry entry, ShardId shard) {
    RejectedException.throwIfPresent(RestoreRules.unfilled(entry, shard));
    var state = entry.stateAt(context.self(), shard).orElse(null);
    if (state != null) {
      throw RejectedException.shardUnavailable(
          "the snapshot would lack shard %s of %s, whose replica on this peer is %s; try again when it has recovered"
              .formatted(shard, entry.name(), state.holdsData() ? "not open" : state.label()));
    }
  }

  /** The replica follows the catalog with a delay, so both must agree. */
  private Optional<ReplicaHandle> whole(CollectionEntry entry, ShardId shard) {
    return entry
        .stateAt(context.self(), shard)
        .filter(ReplicaState::holdsData)
        .flatMap(_ -> context.replicas().find(entry.replica(shard)))
        .filter(replica -> replica.state().holdsData());
  }

  private static Collection<CollectionEntry> entries(SnapshotScope scope, CatalogState state) {
    return scope
        .named()
        .<Collection<CollectionEntry>>map(name -> List.of(state.require(name)))
        .orElseGet(() -> state.collections().values());
  }

  private static List<ShardId> shards(SnapshotScope scope, CollectionEntry entry) {
    var readable = ReadableShards.of(entry);
    return scope instanceof SnapshotScope.OfShard(_, var shard)
        ? readable.stream().filter(shard::equals).toList()
        : readable;
  }
}
