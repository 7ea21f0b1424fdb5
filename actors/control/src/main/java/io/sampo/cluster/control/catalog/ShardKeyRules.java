package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogCommand.CreateShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand.DropShardKey;
import io.sampo.cluster.control.catalog.CatalogEvent.ShardKeyCreated;
import io.sampo.cluster.control.catalog.CatalogEvent.ShardKeyDropped;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Validates and decides the commands that create and drop shard keys. */
public final class ShardKeyRules {
  private ShardKeyRules() {}

  /** Returns the error if the key cannot be created in the collection. */
  public static Optional<Rejection> validateCreate(CollectionEntry entry, ShardKey key) {
    if (!entry.isKeyed()) {
      return Optional.of(automatic());
    }
    return entry
        .key(key)
        .map(_ ->
            new Rejection.BadRequest(
                "Sharding key %s already exists for collection %s"
                    .formatted(key.shown(), entry.name())));
  }

  /** Returns the error if a new key's replicas cannot start in this state. */
  public static Optional<Rejection> validateInitialState(ReplicaState asked) {
    return switch (asked) {
      case ACTIVE, PARTIAL -> Optional.empty();
      case DEAD,
          INITIALIZING,
          RECOVERY,
          PARTIAL_SNAPSHOT,
          MANUAL_RECOVERY,
          LISTENER,
          RESHARDING,
          RESHARDING_SCALE_DOWN,
          ACTIVE_READ ->
          Optional.of(
              new Rejection.BadRequest(
                  "Initial state cannot be %s, only Active or Partial are allowed"
                      .formatted(asked.label())));
    };
  }

  /** Returns the error for a new shard key whose list of peers is empty. */
  public static Rejection emptyPlacement(ShardKey key) {
    return new Rejection.BadRequest(
        "Sharding key %s placement cannot be empty. If you want to use random placement, do not"
                .formatted(key.shown())
            + " specify placement");
  }

  /**
   * Returns Qdrant's error for an attempt to create or drop a shard key in a collection that uses
   * automatic sharding.
   */
  private static Rejection automatic() {
    return new Rejection.BadRequest("Shard Key cannot be created with Auto sharding method");
  }

  static CatalogCommandDecision create(CatalogState state, CreateShardKey create) {
    var found = state.resolve(create.collection());
    if (found.isEmpty()) {
      return CatalogCommandDecision.reject(Rejection.NotFound.collection(create.collection()));
    }
    var entry = found.get();
    var rejection =
        validateCreate(entry, create.key())
            .or(() ->
                create.initial() == ReplicaState.INITIALIZING
                    ? Optional.empty()
                    : validateInitialState(create.initial()));
    if (rejection.isPresent()) {
      return CatalogCommandDecision.reject(rejection.get());
    }
    if (create.placement().isEmpty()
        || create.placement().stream().anyMatch(peers -> peers.isEmpty())) {
      return CatalogCommandDecision.reject(emptyPlacement(create.key()));
    }
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    for (var peers : create.placement()) {
      var replicas = new HashMap<Long, ReplicaState>();
      peers.forEach(peer -> replicas.put(peer.value(), create.initial()));
      shards.put(entry.lastKeyed() + shards.size() + 1, replicas);
    }
    var created = new ShardKeyCreated(state.index() + 1, entry.name(), create.key(), shards);
    var restore = entry.runningRestore().filter(running -> create.restored() && !running.created());
    return restore.isEmpty()
        ? CatalogCommandDecision.accept(true, created)
        : CatalogCommandDecision.accept(
            true,
            created,
            new CatalogEvent.RestoreChanged(
                state.index() + 2,
                entry.name(),
                restore.get().withNewShards(shards.firstKey(), shards.lastKey())));
  }

  static CatalogCommandDecision drop(CatalogState state, DropShardKey drop) {
    var found = state.resolve(drop.collection());
    if (found.isEmpty()) {
      return CatalogCommandDecision.reject(Rejection.NotFound.collection(drop.collection()));
    }
    var entry = found.get();
    if (!entry.isKeyed()) {
      return CatalogCommandDecision.reject(automatic());
    }
    if (entry.key(drop.key()).isEmpty()) {
      return CatalogCommandDecision.reject(
          new Rejection.BadRequest(
              "Sharding key %s does not exist for collection %s"
                  .formatted(drop.key().shown(), entry.name())));
    }
    var events = UndoRules.keep(state, entry, drop.key(), drop.keptFrom());
    events.add(new ShardKeyDropped(TransferRules.next(state, events), entry.name(), drop.key()));
    return new CatalogCommandDecision(events, true, Optional.empty());
  }
}
