package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner.PinnedShard;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.data.routing.replica.CatalogGate;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.VectorShape;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a snapshot or a backup the files of its shards. Methods block.
///
/// 1. Unless this peer's points may be stale, it selects the shards, and has the {@link
///    ReplicaFilePinner} pin a replica of each.
/// 2. It waits for the metadata of the peers that have supplied files or writes.
/// 3. If a collection has changed meanwhile, or a shard is unavailable, it starts over.
/// 4. A *writer* reads the files. If it meets damage, the capture starts over with another replica.
public record ShardCapture(
    BackupContext context, SnapshotSelector selector, ListenerCatchUp listener) {
  private static final Logger LOG = LoggerFactory.getLogger(ShardCapture.class);

  /** Enough for every stage of a resharding. With backoff, they take about six seconds. */
  private static final int MAX_PIN_ATTEMPTS = 7;

  private static final Backoff PIN_BACKOFF = Backoff.ofMillis(100, 3_200);

  /** How often the copy of a shard may meet damage, in different replicas or index files. */
  public static final int MAX_DAMAGED_ATTEMPTS = 8;

  /**
   * A collection and the shards to capture.
   *
   * @param omitted the shards that a snapshot should hold, but of which this peer has no whole copy
   */
  public record Part(CollectionEntry entry, List<ShardId> shards, List<ShardId> omitted) {
    public SnapshotHeader.Content content(CatalogState state) {
      return SnapshotHeader.Content.of(entry, shards.stream().map(ShardId::value).sorted().toList())
          .withPlacements(state, entry.uuid());
    }
  }

  /** The shards that were selected in a catalog, with their files in the order of the parts. */
  public record Capture(CatalogState state, List<Part> parts, List<PinnedShard> shards) {}

  /** What to capture; {@code isLocal} if from this peer's replicas, unless those are damaged. */
  private record Selection(CatalogState state, List<Part> parts, boolean isLocal) {}

  /** Captures the replicas that this peer has. */
  <T> T ofPeer(SnapshotScope scope, Function<Capture, T> writer) {
    return run(
        () -> {
          var state = selector.awaitSettled(scope);
          return new Selection(state, selector.select(scope, state), true);
        },
        writer);
  }

  /** Captures all shards of the named collections, or of all that exist now if none is named. */
  public <T> T ofCluster(List<String> named, Function<Capture, T> writer) {
    var all = context.state().collections().values();
    return run(
        () -> {
          var state = context.state();
          var entries =
              named.isEmpty()
                  ? all.stream().flatMap(entry -> state.collection(entry.uuid()).stream())
                  : named.stream().map(state::require).distinct();
          var parts = entries.map(entry -> new Part(entry, ReadableShards.of(entry), List.of()));
          return new Selection(state, parts.toList(), false);
        },
        writer);
  }

  private <T> T run(Supplier<Selection> selection, Function<Capture, T> writer) {
    var suspects = new HashMap<ReplicaId, List<PeerId>>();
    var failures = new HashMap<ReplicaId, Integer>();
    var capture = pin(selection, suspects);
    while (true) {
      DamagedReplicaException damage;
      try {
        return writer.apply(capture);
      } catch (DamagedReplicaException e) {
        damage = e;
      } finally {
        capture.shards().forEach(PinnedShard::close);
      }
      if (failures.merge(damage.replica(), 1, Integer::sum) == MAX_DAMAGED_ATTEMPTS) {
        throw damage;
      }
      capture = pinAfter(damage, capture, selection, suspects);
    }
  }

  private Capture pinAfter(
      DamagedReplicaException damage,
      Capture failed,
      Supplier<Selection> selection,
      Map<ReplicaId, List<PeerId>> suspects) {
    LOG.warn("A snapshot or backup starts over: {}", damage.getMessage());
    var shard =
        failed.shards().stream()
            .filter(one -> one.id().equals(damage.replica()))
            .findAny()
            .orElseThrow();
    if (!damage.isIndex()) {
      suspects.computeIfAbsent(shard.id(), _ -> new ArrayList<>()).add(shard.files().peer());
    }
    try {
      return pin(selection, suspects);
    } catch (CompletionException | RejectedException e) {
      boolean hasOthers = shard.entry().replicas(shard.shard()).size() > 1;
      throw hasOthers && DamagedReplicaException.descriptionIn(e).isEmpty() ? e : damage;
    }
  }

  /**
   * Retries with the current catalog, because a resharding or restore may advance, and a collection
   * being created or deleted has shards that are not open.
   */
  private Capture pin(Supplier<Selection> selection, Map<ReplicaId, List<PeerId>> suspects) {
    for (int attempt = 1; ; attempt++) {
      requireCurrent();
      var selected = selection.get();
      var sources =
          selected.isLocal() ? listener.run(selected.parts()) : Map.<PeerId, ReplicaId>of();
      try {
        return pinOnce(selected, new HashMap<>(sources), suspects);
      } catch (CompletionException | RejectedException e) {
        if (attempt == MAX_PIN_ATTEMPTS || !isTransient(Futures.cause(e))) {
          throw e;
        }
      }
      context.scheduler().pause(PIN_BACKOFF.after(attempt)).join();
    }
  }

  /** A copy must be as current as a read, since it is restored without any further check. */
  private void requireCurrent() {
    var gate = new CatalogGate(context.members(), context.scheduler());
    RejectedException.throwIfPresent(gate.outOfService(context.self()));
    gate.awaitContact(context.self());
  }

  private Capture pinOnce(
      Selection selected, Map<PeerId, ReplicaId> sources, Map<ReplicaId, List<PeerId>> suspects) {
    var parts = selected.parts();
    if (!selected.isLocal()) {
      parts.forEach(
          part -> RejectedException.throwIfPresent(RestoreRules.unfinished(part.entry())));
    }
    var shards = new ReplicaFilePinner(context).hold(parts, selected.isLocal(), suspects);
    try {
      shards.forEach(shard -> sources.put(shard.files().peer(), shard.id()));
      sources.remove(context.self());
      listener.awaitCatalogOf(sources);
      if (!parts.stream().allMatch(part -> isUnchanged(part.entry()))
          || (selected.isLocal() && !shards.stream().allMatch(selector::isStillWhole))) {
        throw RejectedException.shardUnavailable(
            "a resharding, restore, recovery or new vector changed the shards meanwhile; try again");
      }
      shards.forEach(ReadableShards::requireRestorable);
      return new Capture(selected.state(), parts, shards);
    } catch (RuntimeException e) {
      shards.forEach(PinnedShard::close);
      throw e;
    }
  }

  /**
   * Returns false if points may have left a shard before it was pinned, a restore may have replaced
   * them, or the files may have vectors that the captured definition lacks or contradicts.
   */
  private boolean isUnchanged(CollectionEntry before) {
    var vectors = VectorShape.of(before.config().params());
    return context.state().collection(before.uuid()).stream()
        .allMatch(now ->
            before.hasSameReshardingState(now)
                && Objects.equals(now.restore(), before.restore())
                && VectorShape.of(now.config().params()).equals(vectors)
                && now.config().versions().equals(before.config().versions()));
  }

  private boolean isTransient(Throwable failure) {
    if (DamagedReplicaException.descriptionIn(failure).isPresent()) {
      // Another replica may be about to become current.
      return context.peers().candidates().size() > 1;
    }
    return failure instanceof RejectedException e
        && !(e.rejection() instanceof Rejection.Internal
            || e.rejection() instanceof Rejection.Unavailable);
  }
}
