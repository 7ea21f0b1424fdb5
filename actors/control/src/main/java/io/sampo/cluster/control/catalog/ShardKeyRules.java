package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;
import static io.sampo.storage.model.RejectedException.throwIfPresent;

import io.sampo.cluster.control.catalog.CatalogCommand.CreateShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand.DropShardKey;
import io.sampo.cluster.control.catalog.CatalogEvent.ShardKeyCreated;
import io.sampo.cluster.control.catalog.CatalogEvent.ShardKeyDropped;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import java.util.List;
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

  static void create(CatalogDraft draft, CreateShardKey create) {
    var entry = draft.state().require(create.collection());
    throwIfPresent(validateCreate(entry, create.key()));
    if (create.initial() != ReplicaState.INITIALIZING) {
      throwIfPresent(validateInitialState(create.initial()));
    }
    if (create.placement().isEmpty() || create.placement().stream().anyMatch(List::isEmpty)) {
      throw new RejectedException(emptyPlacement(create.key()));
    }
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    for (var peers : create.placement()) {
      int shard = entry.lastKeyed() + shards.size() + 1;
      shards.put(shard, CatalogStateMachine.replicas(peers, create.initial()));
    }
    draft.add(new ShardKeyCreated(draft.next(), entry.name(), create.key(), shards));
    var restore = entry.runningRestore().orElse(null);
    if (restore != null && create.restored() && !restore.created()) {
      var extended = restore.withNewShards(shards.firstKey(), shards.lastKey());
      draft.add(new CatalogEvent.RestoreChanged(draft.next(), entry.name(), extended));
    }
  }

  static void drop(CatalogDraft draft, DropShardKey drop) {
    var entry = draft.state().require(drop.collection());
    if (!entry.isKeyed()) {
      throw new RejectedException(automatic());
    }
    if (entry.key(drop.key()).isEmpty()) {
      throw badRequest(
          "Sharding key %s does not exist for collection %s"
              .formatted(drop.key().shown(), entry.name()));
    }
    UndoRules.keep(draft, entry, drop.key(), drop.keptFrom());
    draft.add(new ShardKeyDropped(draft.next(), entry.name(), drop.key()));
  }
}
