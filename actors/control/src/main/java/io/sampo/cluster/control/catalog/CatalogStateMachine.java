package io.sampo.cluster.control.catalog;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.validation.VectorNameValidator;
import io.sampo.cluster.control.catalog.CatalogCommand.AbortTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.ChangeAliases;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateCollection;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateIndex;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateVector;
import io.sampo.cluster.control.catalog.CatalogCommand.DeclareDead;
import io.sampo.cluster.control.catalog.CatalogCommand.DeleteCollection;
import io.sampo.cluster.control.catalog.CatalogCommand.DropIndex;
import io.sampo.cluster.control.catalog.CatalogCommand.DropReplica;
import io.sampo.cluster.control.catalog.CatalogCommand.DropShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand.DropVector;
import io.sampo.cluster.control.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CatalogCommand.RemovePeer;
import io.sampo.cluster.control.catalog.CatalogCommand.ReplaceTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.SetKey;
import io.sampo.cluster.control.catalog.CatalogCommand.SetReplicaStates;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.UpdateCollection;
import io.sampo.cluster.control.catalog.CatalogEvent.AliasRemoved;
import io.sampo.cluster.control.catalog.CatalogEvent.AliasSet;
import io.sampo.cluster.control.catalog.CatalogEvent.CollectionCreated;
import io.sampo.cluster.control.catalog.CatalogEvent.CollectionDeleted;
import io.sampo.cluster.control.catalog.CatalogEvent.CollectionReconfigured;
import io.sampo.cluster.control.catalog.CatalogEvent.IndexCreated;
import io.sampo.cluster.control.catalog.CatalogEvent.IndexDropped;
import io.sampo.cluster.control.catalog.CatalogEvent.KeyRemoved;
import io.sampo.cluster.control.catalog.CatalogEvent.KeySet;
import io.sampo.cluster.control.catalog.CatalogEvent.PeerRemoved;
import io.sampo.cluster.control.catalog.CatalogEvent.ReplicaStateSet;
import io.sampo.cluster.control.catalog.CatalogEvent.ShardKeyCreated;
import io.sampo.cluster.control.catalog.CatalogEvent.ShardKeyDropped;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferAborted;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferFinished;
import io.sampo.cluster.control.catalog.CatalogEvent.TransferStarted;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.VectorVersions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The catalog's pure state machine: commands produce events, and events update the state. */
public final class CatalogStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogStateMachine.class);

  private CatalogStateMachine() {}

  /**
   * Validates a command and returns the events to commit, or a rejection. An illegal replica state
   * transition is a bug in the command's sender and is rejected.
   *
   * @param maxCollections the limit on the number of collections
   */
  public static CatalogCommandDecision decide(
      CatalogState state, CatalogCommand command, long maxCollections) {
    var decision =
        RestoreRules.guard(
            state, StandbyRules.guard(state, command, follow(state, command, maxCollections)));
    var illegal = ReplicaStateTransitionValidator.illegal(state, decision.events());
    if (illegal.isEmpty()) {
      return decision;
    }
    assert false : illegal.get();
    LOG.error("Rejected a {} command: {}", command.getClass().getSimpleName(), illegal.get());
    return CatalogCommandDecision.reject(new Rejection.Internal(illegal.get()));
  }

  private static CatalogCommandDecision follow(
      CatalogState state, CatalogCommand command, long maxCollections) {
    long next = state.index() + 1;
    return switch (command) {
      case CreateCollection create -> create(state, create, maxCollections);
      case UpdateCollection(var name, var diff) ->
          reconfigure(state, name, entry -> ConfigChangeResult.merge(entry.config(), diff));
      case DeleteCollection(var name, var keptFrom) when state.collections().containsKey(name) -> {
        var events = UndoRules.keep(state, entry(state, name), null, keptFrom);
        events.add(new CollectionDeleted(TransferRules.next(state, events), name));
        yield new CatalogCommandDecision(events, true, Optional.empty());
      }
      case DeleteCollection _ -> CatalogCommandDecision.accept(false);
      case CatalogCommand.RestoreDeleted start ->
          UndoRules.start(state, start, creation -> follow(state, creation, maxCollections));
      case CatalogCommand.PurgeDeleted(var ids) -> UndoRules.purge(state, ids);
      case ChangeAliases change -> aliases(state, change);
      case CreateIndex(var name, var field, var schema) ->
          state
              .resolve(name)
              .map(entry ->
                  schema.equals(entry.indexes().get(field.text()))
                      ? CatalogCommandDecision.accept(false)
                      : CatalogCommandDecision.accept(
                          true, new IndexCreated(next, entry.name(), field.text(), schema)))
              .orElseGet(() -> CatalogCommandDecision.reject(Rejection.NotFound.collection(name)));
      case DropIndex(var name, var field) ->
          state
              .resolve(name)
              .map(entry ->
                  entry.indexes().containsKey(field.text())
                      ? CatalogCommandDecision.accept(
                          true, new IndexDropped(next, entry.name(), field.text()))
                      : CatalogCommandDecision.accept(false))
              .orElseGet(() -> CatalogCommandDecision.reject(Rejection.NotFound.collection(name)));
      case CreateVector(var name, var vectorName, var vector) ->
          reconfigure(
              state,
              name,
              entry -> ConfigChangeResult.addVector(entry.config(), vectorName, vector));
      case DropVector(var name, var vectorName) ->
          reconfigure(state, name, entry -> RestoreRules.dropVector(entry, vectorName));
      case CreateShardKey create -> ShardKeyRules.create(state, create);
      case DropShardKey drop -> ShardKeyRules.drop(state, drop);
      case SetReplicaStates set -> ReplicaCommandRules.setStates(state, set);
      case DeclareDead dead -> ReplicaCommandRules.declareDead(state, dead);
      case CatalogCommand.ClaimLeadership claim -> ReplicaCommandRules.elect(state, claim);
      case StartTransfer start -> TransferRules.start(state, start);
      case RecoverReplica recover -> TransferRules.recover(state, recover);
      case CatalogCommand.CopyPoints copy -> TransferRules.copyPoints(state, copy);
      case OpenTransfer open -> TransferRules.open(state, open);
      case FinishTransfer finish -> TransferRules.finish(state, finish);
      case AbortTransfer abort -> TransferRules.abort(state, abort);
      case ReplaceTransfer replace -> TransferRules.replace(state, replace);
      case CatalogCommand.StartResharding start -> ReshardingRules.start(state, start);
      case CatalogCommand.AdvanceResharding advance -> ReshardingRules.advance(state, advance);
      case CatalogCommand.EndResharding end -> ReshardingRules.end(state, end);
      case CatalogCommand.AbortResharding abort -> ReshardingRules.abort(state, abort);
      case CatalogCommand.StartRestore start ->
          RestoreRules.start(state, start, creation -> follow(state, creation, maxCollections));
      case CatalogCommand.StartFork start ->
          ForkRules.start(state, start, creation -> follow(state, creation, maxCollections));
      case CatalogCommand.AdvanceRestore advance -> RestoreRules.advance(state, advance);
      case CatalogCommand.AbortRestore abort -> RestoreRules.abort(state, abort);
      case CatalogCommand.ReviveShard revive -> ReplicaCommandRules.revive(state, revive);
      case DropReplica drop -> ReplicaCommandRules.drop(state, drop);
      case CatalogCommand.Batch batch ->
          BatchRules.decide(state, batch, (now, one) -> follow(now, one, maxCollections));
      case CatalogCommand.ChangeStandby change ->
          StandbyRules.decide(state, change, (now, one) -> follow(now, one, maxCollections));
      case CatalogCommand.MirrorConfig mirror -> StandbyRules.mirror(state, mirror);
      case RemovePeer(_, _, var key) when key != null && !state.keys().containsKey(key) ->
          CatalogCommandDecision.accept(false);
      case RemovePeer(var peer, var force, _) -> removePeer(state, peer, force);
      case CatalogCommand.ReplacePeer replace -> ReplacementRules.decide(state, replace);
      case SetKey(var key, var json) when json != null ->
          CatalogCommandDecision.accept(true, new KeySet(next, key, json));
      case SetKey(var key, _) when state.keys().containsKey(key) ->
          CatalogCommandDecision.accept(true, new KeyRemoved(next, key));
      case SetKey _ -> CatalogCommandDecision.accept(true);
    };
  }

  private static CatalogCommandDecision removePeer(CatalogState state, PeerId peer, boolean force) {
    boolean holds = state.hostingPeers().contains(peer.value());
    if (holds && !force) {
      return CatalogCommandDecision.reject(
          new Rejection.BadRequest("Cannot remove peer " + peer + " as there are shards on it"));
    }
    var events = new ArrayList<CatalogEvent>();
    events.add(new PeerRemoved(state.index() + 1, peer.value()));
    TransferRules.failTargetsOf(state, peer, events);
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  private static CatalogCommandDecision create(
      CatalogState state, CreateCollection create, long maxCollections) {
    var name = create.name();
    if (state.collections().containsKey(name)) {
      return CatalogCommandDecision.reject(
          new Rejection.AlreadyExists("Collection `" + name + "` already exists!"));
    }
    if (state.aliases().containsKey(name)) {
      return CatalogCommandDecision.reject(
          new Rejection.BadInput(
              "Can't create collection with name "
                  + name
                  + ". Alias with the same name already exists"));
    }
    if (state.collections().size() >= maxCollections) {
      return CatalogCommandDecision.reject(
          new Rejection.BadRequest(
              "Can't create collection with name "
                  + name
                  + ". Max collections limit reached: "
                  + maxCollections));
    }
    var invalid = VectorNameValidator.check(create.config().params());
    if (invalid.isPresent()) {
      return CatalogCommandDecision.reject(invalid.get());
    }
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    create
        .placement()
        .forEach((shard, peers) -> {
          var replicas = new HashMap<Long, ReplicaState>();
          peers.forEach(peer -> replicas.put(peer.value(), create.initial()));
          shards.put(shard.value(), replicas);
        });
    var entry =
        new CollectionEntry(
            name,
            create.uuid(),
            create.config().withVersions(VectorVersions.NONE),
            Map.of(),
            shards,
            List.of(),
            List.of(),
            0);
    return CatalogCommandDecision.accept(true, new CollectionCreated(state.index() + 1, entry));
  }

  private static CatalogCommandDecision reconfigure(
      CatalogState state, String name, Function<CollectionEntry, ConfigChangeResult> change) {
    return state
        .resolve(name)
        .map(entry ->
            switch (change.apply(entry)) {
              case ConfigChangeResult.Rejected(var rejection) ->
                  CatalogCommandDecision.reject(rejection);
              case ConfigChangeResult.Changed(var config) -> changed(state, entry, config);
            })
        .orElseGet(() -> CatalogCommandDecision.reject(Rejection.NotFound.collection(name)));
  }

  private static CatalogCommandDecision changed(
      CatalogState state, CollectionEntry entry, CollectionConfig config) {
    return config.equals(entry.config())
        ? CatalogCommandDecision.accept(true)
        : CatalogCommandDecision.accept(
            true, new CollectionReconfigured(state.index() + 1, entry.name(), config));
  }

  private static CatalogCommandDecision aliases(CatalogState state, ChangeAliases change) {
    var events = new ArrayList<CatalogEvent>();
    var aliases = state.aliases();
    for (var action : change.actions()) {
      long next = state.index() + events.size() + 1;
      var rejection = Optional.<Rejection>empty();
      switch (action) {
        case AliasAction.Create(var collection, var alias) -> {
          rejection = checkAlias(state, collection, alias);
          if (rejection.isEmpty()) {
            events.add(new AliasSet(next, alias, collection));
            aliases = aliases.with(alias, collection);
          }
        }
        case AliasAction.Delete(var alias) -> {
          if (aliases.containsKey(alias)) {
            events.add(new AliasRemoved(next, alias));
            aliases = aliases.without(alias);
          }
        }
        case AliasAction.Rename(var old, var renamed) -> {
          var target = aliases.get(old);
          if (target == null) {
            rejection = Optional.of(new Rejection.NotFound("Alias " + old + " does not exists!"));
          } else {
            events.add(new AliasRemoved(next, old));
            events.add(new AliasSet(next + 1, renamed, target));
            aliases = aliases.without(old).with(renamed, target);
          }
        }
      }
      if (rejection.isPresent()) {
        return new CatalogCommandDecision(events, false, rejection);
      }
    }
    return new CatalogCommandDecision(events, true, Optional.empty());
  }

  private static Optional<Rejection> checkAlias(
      CatalogState state, String collection, String alias) {
    if (!state.collections().containsKey(collection)) {
      return Optional.of(Rejection.NotFound.collection(collection));
    }
    return state.collections().containsKey(alias)
        ? Optional.of(new Rejection.AlreadyExists("Collection `" + alias + "` already exists!"))
        : Optional.empty();
  }

  /** Applies a change's events and records its outcome. */
  public static CatalogState evolve(CatalogState state, CatalogChange change) {
    var now = state.after(change.events());
    var known = new RecentCommandOutcomes.Known(change.command(), change.outcome(), now.index());
    return now.withOutcomes(now.outcomes().with(known));
  }

  /** Applies one event. An already applied event is skipped, and a gap in the indexes throws. */
  public static CatalogState evolve(CatalogState state, CatalogEvent event) {
    if (event.index() <= state.index()) {
      return state;
    }
    if (event.index() != state.index() + 1) {
      throw new IllegalStateException("event " + event.index() + " cannot follow " + state.index());
    }
    return switch (event) {
      case CollectionCreated(_, var entry) -> state.with(entry);
      case CollectionReconfigured(_, var name, var config) ->
          state.with(entry(state, name).withConfig(config));
      case CollectionDeleted(_, var name) -> state.without(name);
      case CatalogEvent.DeletionKept kept -> UndoRules.apply(state, kept);
      case CatalogEvent.DeletionUndone undone -> UndoRules.apply(state, undone);
      case IndexCreated(_, var name, var field, var schema) -> {
        var indexes = new HashMap<>(entry(state, name).indexes());
        indexes.put(field, schema);
        yield state.with(entry(state, name).withIndexes(indexes));
      }
      case IndexDropped(_, var name, var field) -> {
        var indexes = new HashMap<String, FieldSchema>(entry(state, name).indexes());
        indexes.remove(field);
        yield state.with(entry(state, name).withIndexes(indexes));
      }
      case ShardKeyCreated(_, var name, var key, var shards) ->
          state.with(entry(state, name).withKey(key, shards));
      case ShardKeyDropped(_, var name, var key) -> state.with(entry(state, name).withoutKey(key));
      case AliasSet(_, var alias, var collection) -> state.withAlias(alias, collection);
      case AliasRemoved(_, var alias) -> state.withAlias(alias, null);

      case ReplicaStateSet(_, var name, var shard, var peer, var replicaState) ->
          state.with(entry(state, name).withReplica(shard, peer, replicaState));
      case CatalogEvent.LeaderElected(var index, var name, var shard, var peer) ->
          state.with(
              entry(state, name).withEpochs(shard, epochs -> epochs.withLeader(peer, index)));
      case CatalogEvent.IncarnationRaised(var index, var name, var shard, var inherited) ->
          state.with(IncarnationRules.raised(entry(state, name), shard, index, inherited));
      case TransferStarted(_, var name, var transfer) ->
          state.with(TransferRules.started(entry(state, name), transfer));
      case TransferFinished(_, var name, var number) ->
          state.with(TransferRules.finished(entry(state, name), number));
      case TransferAborted(_, var name, var number) ->
          state.with(TransferRules.aborted(entry(state, name), number));
      case CatalogEvent.ReshardingStarted(_, var name, var resharding, var replicas) ->
          state.with(
              ReshardingRules.started(
                  entry(state, name),
                  resharding,
                  resharding.up() ? Map.of(resharding.shard(), replicas) : Map.of()));
      case CatalogEvent.MultiShardReshardingStarted(_, var name, var resharding, var added) ->
          state.with(ReshardingRules.started(entry(state, name), resharding, added));
      case CatalogEvent.ReshardingAdvanced(var index, var name, var stage) ->
          state.with(ReshardingRules.advanced(entry(state, name), stage, index));
      case CatalogEvent.ReshardingEnded(var index, var name, var versions) ->
          state.with(ReshardingRules.ended(entry(state, name), index, versions));
      case CatalogEvent.RestoreChanged(_, var name, var restore) ->
          state.with(ForkRules.activatedBy(restore, entry(state, name)).withRestore(restore));
      case CatalogEvent.CollectionForked forked ->
          state.with(ForkRules.created(entry(state, forked.source()), forked));
      case CatalogEvent.PeerRemovalStarted(_, var peer) -> state.withoutPeer(peer);
      case PeerRemoved(_, var peer) -> state.withoutPeer(peer);
      case CatalogEvent.PeerReplaced replaced -> ReplacementRules.apply(state, replaced);
      case KeySet(_, var key, var json) -> state.withKey(key, json);
      case KeyRemoved(_, var key) -> state.withKey(key, null);
    };
  }

  static CollectionEntry entry(CatalogState state, String name) {
    var entry = state.collections().get(name);
    if (entry == null) {
      throw new IllegalStateException("the history knows no collection " + name);
    }
    return entry;
  }
}
