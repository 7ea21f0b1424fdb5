package io.sampo.cluster.control.catalog;

import io.sampo.cluster.control.catalog.CatalogCommand.CreateShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionParams;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Keeps each {@link ShardKeyPlacement} in step with its key.
 *
 * <ul>
 *   <li>It is stored with the key, copied by a fork, and removed with the key or its collection.
 *   <li>When a transfer that an operator has requested finishes, its target joins the list. The
 *       source of a move leaves the list with its last replica of the key.
 *   <li>A peer that an operator names for a resharding joins the list.
 * </ul>
 *
 * <p>Transfers of the balancer and of recovery never change the list.
 */
public final class ShardKeyPlacementRules {
  private final CatalogState state;
  private final CatalogDraft draft;

  private ShardKeyPlacementRules(CatalogState state, List<CatalogEvent> events) {
    this.state = state;
    this.draft = new CatalogDraft(state, events);
  }

  /** Returns the decision plus the events that store or remove placements. */
  public static CatalogCommandDecision record(
      CatalogState state, CatalogCommand command, CatalogCommandDecision decision) {
    var rules = new ShardKeyPlacementRules(state, decision.events());
    decision.events().forEach(event -> rules.follow(command, event));
    return decision.with(rules.draft.events());
  }

  private void follow(CatalogCommand command, CatalogEvent event) {
    if (event instanceof CatalogEvent.ShardKeyCreated created) {
      creations(command)
          .filter(create -> create.key().equals(created.key()))
          .forEach(create -> create(entry(created.collection()), create));
    } else if (event instanceof CatalogEvent.ShardKeyDropped(_, var name, var key)) {
      // A fork drops keys of a collection that it has only just created, and adds them again.
      state.resolve(name).ifPresent(entry -> put(entry, key, ShardKeyPlacement.ANY));
    } else if (event instanceof CatalogEvent.CollectionDeleted(_, var name)) {
      state
          .resolve(name)
          .ifPresent(entry -> stored(entry.uuid()).forEach((key, _) -> draft.setKey(key, null)));
    } else if (event instanceof CatalogEvent.CollectionForked forked) {
      copy(entry(forked.source()).uuid(), forked.uuid());
    } else if (event instanceof CatalogEvent.TransferFinished(_, var name, var number)) {
      entry(name)
          .transfer(number)
          .filter(TransferEntry::requested)
          .ifPresent(transfer -> follow(entry(name), transfer));
    } else if (event instanceof CatalogEvent.TransferStarted(_, var name, var drop)
        && drop.from() == drop.to()
        && command instanceof StartTransfer move
        && move.requested()) {
      // A move to a peer that has the shard in sync only drops the source.
      follow(entry(name), TransferEntry.startedBy(move, false));
    } else if (command instanceof StartResharding start && event.index() == state.index() + 1) {
      state.collection(start.collection()).ifPresent(entry -> follow(entry, start));
    }
  }

  /** A standby wraps the commands that create its source's keys. */
  private static Stream<CreateShardKey> creations(CatalogCommand command) {
    if (command instanceof CatalogCommand.ChangeStandby change) {
      return change.commands().stream().flatMap(ShardKeyPlacementRules::creations);
    }
    return command instanceof CreateShardKey create ? Stream.of(create) : Stream.empty();
  }

  private CollectionEntry entry(String name) {
    return CatalogStateMachine.entry(state, name);
  }

  private void create(CollectionEntry entry, CreateShardKey create) {
    var listed = create.listed();
    int factor = entry.config().params().replicationFactor();
    int placed = create.placement().getFirst().size();
    var own = create.ownFactor();
    // A listener's replica must not be mistaken for one that the key's peers could not take.
    if (!state.listeners().isEmpty()
        && placed < factor
        && create.initial() != ReplicaState.PARTIAL) {
      own = placed;
    }
    put(
        entry,
        create.key(),
        new ShardKeyPlacement(
            listed == null ? List.of() : listed.stream().map(PeerId::value).toList(),
            own != null && own < Math.max(factor, CollectionParams.DEFAULT_FACTOR) ? own : null));
  }

  private void follow(CollectionEntry entry, TransferEntry transfer) {
    var key = entry.keyOf(new ShardId(transfer.shard())).orElse(null);
    if (key == null) {
      return;
    }
    var from = new PeerId(transfer.from());
    boolean isLastReplica =
        ReshardingRules.shards(entry, key).stream()
            .noneMatch(shard ->
                shard.value() != transfer.shard() && entry.stateAt(from, shard).isPresent());
    relist(
        entry,
        key,
        new PeerId(transfer.to()),
        isLastReplica && !transfer.sync() ? List.of(transfer.from()) : List.of());
  }

  private void follow(CollectionEntry entry, StartResharding start) {
    if (start.up() && start.key() != null) {
      relist(entry, start.key(), start.peers().getFirst(), List.of());
    }
  }

  private void relist(CollectionEntry entry, ShardKey key, PeerId added, List<Long> removed) {
    var placement = ShardKeyPlacement.of(state, entry.uuid(), key);
    if (!placement.peers().isEmpty()) {
      var peers = new HashSet<>(placement.peers());
      removed.forEach(peers::remove);
      peers.add(added.value());
      put(entry, key, new ShardKeyPlacement(List.copyOf(peers), placement.replicas()));
    }
  }

  private void copy(UUID source, UUID fork) {
    int start = ShardKeyPlacement.prefix(source).length();
    stored(source)
        .forEach((name, json) ->
            draft.setKey(ShardKeyPlacement.prefix(fork) + name.substring(start), json));
  }

  private Map<String, String> stored(UUID collection) {
    return state.keysBelow(ShardKeyPlacement.prefix(collection));
  }

  private void put(CollectionEntry entry, ShardKey key, ShardKeyPlacement placement) {
    if (!placement.equals(ShardKeyPlacement.of(state, entry.uuid(), key))) {
      var json = placement.equals(ShardKeyPlacement.ANY) ? null : placement.toJson();
      draft.setKey(ShardKeyPlacement.name(entry.uuid(), key), json);
    }
  }
}
