package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badRequest;
import static io.sampo.storage.model.RejectedException.throwIfPresent;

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
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.VectorVersions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    var draft = new CatalogDraft(state);
    try {
      draft(draft, command, maxCollections);
      return draft.accept();
    } catch (RejectedException e) {
      var rejected = CatalogCommandDecision.reject(e.rejection());
      // The alias actions before the failed one stay applied.
      return command instanceof ChangeAliases ? rejected.with(draft.events()) : rejected;
    }
  }

  private static void draft(CatalogDraft draft, CatalogCommand command, long maxCollections) {
    var state = draft.state();
    switch (command) {
      case CreateCollection create ->
          draft.add(new CollectionCreated(draft.next(), newEntry(state, create, maxCollections)));
      case UpdateCollection(var name, var diff) ->
          reconfigure(draft, name, entry -> ConfigChanges.merge(entry.config(), diff));
      case DeleteCollection delete -> delete(draft, delete);
      case CatalogCommand.RestoreDeleted start -> UndoRules.start(draft, start, maxCollections);
      case CatalogCommand.PurgeDeleted(var ids) -> UndoRules.purge(draft, ids);
      case ChangeAliases(var actions) -> draft.addAll(actions, CatalogStateMachine::changeAlias);
      case CreateIndex(var name, var field, var schema) -> {
        var entry = state.require(name);
        if (!schema.equals(entry.indexes().get(field.text()))) {
          draft.add(new IndexCreated(draft.next(), entry.name(), field.text(), schema));
        }
      }
      case DropIndex(var name, var field) -> {
        var entry = state.require(name);
        if (entry.indexes().containsKey(field.text())) {
          draft.add(new IndexDropped(draft.next(), entry.name(), field.text()));
        }
      }
      case CreateVector(var name, var vectorName, var vector) ->
          reconfigure(
              draft, name, entry -> ConfigChanges.addVector(entry.config(), vectorName, vector));
      case DropVector(var name, var vectorName) ->
          reconfigure(draft, name, entry -> RestoreRules.dropVector(entry, vectorName));
      case CreateShardKey create -> ShardKeyRules.create(draft, create);
      case DropShardKey drop -> ShardKeyRules.drop(draft, drop);
      case SetReplicaStates set -> ReplicaCommandRules.setStates(draft, set);
      case DeclareDead dead -> ReplicaCommandRules.declareDead(draft, dead);
      case CatalogCommand.ClaimLeadership claim -> ReplicaCommandRules.elect(draft, claim);
      case StartTransfer start -> TransferRules.start(draft, start);
      case RecoverReplica recover -> TransferRules.recover(draft, recover);
      case CatalogCommand.CopyPoints copy -> TransferRules.copyPoints(draft, copy);
      case OpenTransfer open -> TransferRules.open(draft, open);
      case FinishTransfer finish -> TransferRules.finish(draft, finish);
      case AbortTransfer abort -> TransferRules.abort(draft, abort);
      case ReplaceTransfer replace -> TransferRules.replace(draft, replace);
      case CatalogCommand.StartResharding start -> ReshardingRules.start(draft, start);
      case CatalogCommand.AdvanceResharding advance -> ReshardingRules.advance(draft, advance);
      case CatalogCommand.EndResharding end -> ReshardingRules.end(draft, end);
      case CatalogCommand.AbortResharding abort -> ReshardingRules.abort(draft, abort);
      case CatalogCommand.StartRestore start -> RestoreRules.start(draft, start, maxCollections);
      case CatalogCommand.StartFork start -> ForkRules.start(draft, start, maxCollections);
      case CatalogCommand.AdvanceRestore advance -> RestoreRules.advance(draft, advance);
      case CatalogCommand.AbortRestore abort -> RestoreRules.abort(draft, abort);
      case CatalogCommand.ReviveShard revive -> ReplicaCommandRules.revive(draft, revive);
      case DropReplica drop -> ReplicaCommandRules.drop(draft, drop);
      case CatalogCommand.Batch(var commands) ->
          draft.addAll(
              commands, (step, one) -> draft(step, checkBatched(step, one), maxCollections));
      case CatalogCommand.ChangeStandby change ->
          StandbyRules.change(draft, change, (step, one) -> draft(step, one, maxCollections));
      case CatalogCommand.MirrorConfig mirror -> StandbyRules.mirror(draft, mirror);
      case RemovePeer remove -> removePeer(draft, remove);
      case CatalogCommand.ReplacePeer replace -> ReplacementRules.replace(draft, replace);
      case SetKey(var key, var json) when json != null || state.keys().containsKey(key) ->
          draft.setKey(key, json);
      case SetKey _ -> draft.confirm();
    }
  }

  /** {@link ReshardingReplicaStateRules} aligns the replicas of only one collection per change. */
  private static CatalogCommand checkBatched(CatalogDraft draft, CatalogCommand.Batchable command) {
    if (draft
        .state()
        .collection(command.collection())
        .map(CollectionEntry::resharding)
        .isPresent()) {
      throw badRequest("A collection in the batch is being resharded");
    }
    return command;
  }

  private static void removePeer(CatalogDraft draft, RemovePeer remove) {
    var peer = remove.peer();
    if (remove.requiredKey() != null && !draft.state().keys().containsKey(remove.requiredKey())) {
      return;
    }
    if (draft.state().hostingPeers().contains(peer.value()) && !remove.force()) {
      throw badRequest("Cannot remove peer " + peer + " as there are shards on it");
    }
    draft.add(new PeerRemoved(draft.next(), peer.value()));
    TransferRules.failTargetsOf(draft, peer);
  }

  /** Rejects the command unless a collection with this name and configuration can be created. */
  static void checkCreation(
      CatalogState state, String name, CollectionConfig config, long maxCollections) {
    checkNoCollection(state, name);
    var cannot = "Can't create collection with name " + name;
    if (state.aliases().containsKey(name)) {
      throw RejectedException.badInput(cannot + ". Alias with the same name already exists");
    }
    if (state.collections().size() >= maxCollections) {
      throw badRequest(cannot + ". Max collections limit reached: " + maxCollections);
    }
    throwIfPresent(VectorNameValidator.check(config.params()));
  }

  private static void checkNoCollection(CatalogState state, String name) {
    if (state.collections().containsKey(name)) {
      throw new RejectedException(
          new Rejection.AlreadyExists("Collection `" + name + "` already exists!"));
    }
  }

  /** Returns the entry of a new collection, or rejects the command. */
  static CollectionEntry newEntry(
      CatalogState state, CreateCollection create, long maxCollections) {
    checkCreation(state, create.name(), create.config(), maxCollections);
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    create
        .placement()
        .forEach((shard, peers) -> shards.put(shard.value(), replicas(peers, create.initial())));
    var config = create.config().withVersions(VectorVersions.NONE);
    return new CollectionEntry(
        create.name(), create.uuid(), config, Map.of(), shards, List.of(), List.of(), 0);
  }

  /** Returns the replica states of a new shard. */
  static Map<Long, ReplicaState> replicas(List<PeerId> peers, ReplicaState initial) {
    var replicas = new HashMap<Long, ReplicaState>();
    peers.forEach(peer -> replicas.put(peer.value(), initial));
    return replicas;
  }

  private static void delete(CatalogDraft draft, DeleteCollection delete) {
    var entry = draft.state().collections().get(delete.name());
    if (entry != null) {
      UndoRules.keep(draft, entry, null, delete.keptFrom());
      draft.add(new CollectionDeleted(draft.next(), entry.name()));
    }
  }

  private static void reconfigure(
      CatalogDraft draft, String name, Function<CollectionEntry, CollectionConfig> change) {
    var entry = draft.state().require(name);
    var config = change.apply(entry);
    if (!config.equals(entry.config())) {
      draft.add(new CollectionReconfigured(draft.next(), entry.name(), config));
    }
    draft.confirm();
  }

  private static void changeAlias(CatalogDraft draft, AliasAction action) {
    var state = draft.state();
    switch (action) {
      case AliasAction.Create(var collection, var alias) -> {
        if (!state.collections().containsKey(collection)) {
          throw new RejectedException(Rejection.NotFound.collection(collection));
        }
        checkNoCollection(state, alias);
        draft.add(new AliasSet(draft.next(), alias, collection));
      }
      case AliasAction.Delete(var alias) -> {
        if (state.aliases().containsKey(alias)) {
          draft.add(new AliasRemoved(draft.next(), alias));
        }
      }
      case AliasAction.Rename(var old, var renamed) -> {
        var target = state.aliases().get(old);
        if (target == null) {
          throw RejectedException.notFound("Alias " + old + " does not exists!");
        }
        draft.add(new AliasRemoved(draft.next(), old));
        draft.add(new AliasSet(draft.next(), renamed, target));
      }
    }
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
      case IndexCreated(_, var name, var field, var schema) ->
          state.with(entry(state, name).withPayloadIndex(field, schema));
      case IndexDropped(_, var name, var field) ->
          state.with(entry(state, name).withPayloadIndex(field, null));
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
