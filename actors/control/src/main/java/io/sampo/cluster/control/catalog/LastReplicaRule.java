package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a shard's last good copy in service. The catalog cannot do that alone, because a replica
 * stays Active while its peer is down, until it misses a write.
 *
 * <p>A <em>good copy</em> is an in-sync replica on a reachable peer. A command is rejected if
 *
 * <ol>
 *   <li>it would overwrite a replica from a source that is not reachable, or
 *   <li>a shard has a good copy before it, and none after it.
 * </ol>
 *
 * <p>The second condition compares catalogs, so it covers new commands too. The {@linkplain
 * #isExempt exemptions} are explicit. Reachability affects only decisions, so every peer still
 * derives the same catalog from the events.
 */
public final class LastReplicaRule {
  private LastReplicaRule() {}

  /** Returns the decision on a command, or a rejection that says what to do instead. */
  public static CatalogCommandDecision guard(
      CatalogState state,
      CatalogCommand command,
      CatalogCommandDecision decision,
      Predicate<PeerId> reachable) {
    if (decision.rejection().isPresent()) {
      return decision;
    }
    return overwrites(state, command)
        .filter(overwrite -> !reachable.test(overwrite.from()))
        .map(Overwrite::sourceIsDown)
        .findFirst()
        .or(() ->
            isExempt(command) ? Optional.empty() : lostCopy(state, decision.events(), reachable))
        .map(reason -> CatalogCommandDecision.reject(new Rejection.BadRequest(reason)))
        .orElse(decision);
  }

  private static boolean isExempt(CatalogCommand command) {
    // A replica that has missed a write or lost its files is no good copy, wherever the others are.
    boolean reportsFailure =
        command instanceof CatalogCommand.DeclareDead
            || command instanceof CatalogCommand.AdvanceRestore
            || (command instanceof CatalogCommand.SetReplicaStates set
                && set.to() == ReplicaState.DEAD);
    // The user replaces or gives up the data. Without force, a peer with replicas is not removed.
    boolean givesUpData =
        command instanceof CatalogCommand.ReviveShard
            || command instanceof CatalogCommand.RemovePeer;
    // The only replica of the target key does not serve while it is filled.
    return reportsFailure || givesUpData || command instanceof CatalogCommand.CopyPoints;
  }

  /** A transfer from {@code shard} into a replica that already has data. */
  private record Overwrite(String collection, ShardId shard, PeerId from, PeerId to) {
    String sourceIsDown() {
      return ("Cannot copy shard %s of %s to peer %s, whose replica may be the last copy: the source"
              + " on peer %s is unreachable. Start that peer, or copy from another one. If it is"
              + " gone for good, follow the advice of 'sampo status'")
          .formatted(shard, collection, to, from);
    }
  }

  private static Stream<Overwrite> overwrites(CatalogState state, CatalogCommand command) {
    if (command instanceof CatalogCommand.Batch(var commands)) {
      return commands.stream().flatMap(one -> overwrites(state, one));
    }
    if (command instanceof CatalogCommand.StartTransfer start) {
      return overwrite(state, start.collection(), start.shard(), start.from(), start.to());
    }
    if (command instanceof CatalogCommand.RecoverReplica recover) {
      return overwrite(state, recover.collection(), recover.shard(), recover.from(), recover.to());
    }
    if (command instanceof CatalogCommand.CopyPoints copy) {
      return state.collection(copy.collection()).stream()
          .filter(entry -> entry.hasActive(copy.toShard()))
          .map(entry -> new Overwrite(entry.name(), copy.shard(), copy.from(), copy.to()));
    }
    return Stream.empty();
  }

  private static Stream<Overwrite> overwrite(
      CatalogState state, UUID collection, ShardId shard, PeerId from, PeerId to) {
    return state.collection(collection).stream()
        .filter(entry -> entry.stateAt(to, shard).isPresent())
        .map(entry -> new Overwrite(entry.name(), shard, from, to));
  }

  /** Describes the first shard that the events leave without a good copy. */
  private static Optional<String> lostCopy(
      CatalogState state, List<CatalogEvent> events, Predicate<PeerId> reachable) {
    if (events.stream().noneMatch(CatalogEvent.OfReplicas.class::isInstance)) {
      return Optional.empty();
    }
    for (var change : state.after(events).changesSince(state)) {
      var before = change.before();
      var after = change.after();
      if (before == null || after == null) {
        continue;
      }
      for (var shard : change.shards()) {
        var good = inSync(before, shard).filter(reachable).findFirst();
        if (good.isPresent()
            && after.hasShard(shard)
            && inSync(after, shard).noneMatch(reachable)) {
          return Optional.of(isLastCopy(after, shard, good.get()));
        }
      }
    }
    return Optional.empty();
  }

  private static Stream<PeerId> inSync(CollectionEntry entry, ShardId shard) {
    return entry.holders(shard, ReplicaState::isActive);
  }

  private static String isLastCopy(CollectionEntry after, ShardId shard, PeerId peer) {
    var others = inSync(after, shard).map(other -> "peer " + other).toList();
    return ("Peer %s has the last reachable in-sync replica of shard %s of %s. First %scopy the"
            + " shard from it to another peer with replicate_shard")
        .formatted(
            peer,
            shard,
            after.name(),
            others.isEmpty()
                ? ""
                : others.stream().collect(Collectors.joining(" or ", "bring back ", ", or ")));
  }
}
