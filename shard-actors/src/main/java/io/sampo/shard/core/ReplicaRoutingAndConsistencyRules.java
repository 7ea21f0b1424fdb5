package io.sampo.shard.core;

import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicatedWriteResult;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.shard.model.WriteOutcome;
import io.sampo.shard.model.WriteOutcome.Done;
import io.sampo.shard.model.WriteOutcome.Failed;
import io.sampo.shard.model.WriteOutcome.Outdated;
import io.sampo.shard.model.WriteOutcome.Rejected;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which replicas of a shard lead, receive and serve a request, and whether enough of them
/// have a write. All rules are pure functions of one peer's {@link ReplicaSet}.
///
/// ## Terms
///
/// - A replica is *in sync* if the catalog says that it has every acknowledged write.
/// - It is *usable* if it is in sync, and this peer has not disabled it after a failure.
/// - It has *taken* a write if it has logged it, even if the data then rejected the write.
///
/// ## Steps of a write
///
/// 1. {@link #leaders} ranks the replicas that may lead it.
/// 2. {@link #hasMinInSync} and {@link #canReachFactor} stop it if too few replicas are usable.
/// 3. {@link #targets} lists the replicas that receive it, and {@link #isAwaited} those that count.
/// 4. {@link #judge} derives a response from their outcomes, and names the replicas to mark Dead.
///    {@link #reachedMinInSync} can still turn that response into an error.
/// 5. {@link #missingWrite} and {@link #reachedFactor} check the outcomes against a later set.
///
/// ## The two minimums
///
/// A write must meet both. They differ in what happens when replicas fail:
///
/// | | write consistency factor | `sampo_min_in_sync` |
/// |---|---|---|
/// | usable replicas in step 2 | the factor, or all in sync if fewer | the setting |
/// | checked in step 4 | if a replica has failed | always |
/// | takers needed there | the factor, or all replicas if fewer | the setting |
/// | takers that count there | all, also Partial ones and Listeners | those that were usable |
/// | once too many are Dead | writes continue on the rest | writes fail |
///
/// ## Invariants
///
/// - Only a committed state lowers the number that the factor needs, and disabling a replica does
///   not. So a side of a partition with fewer replicas than the factor takes writes only after a
///   majority of the peers has marked the others Dead.
/// - A write has one outcome per replica, the leader's first. So no replica counts twice, and none
///   that has taken the write is marked Dead for it.
/// - Replicas are marked Dead only for a write that an in-sync or Initializing replica has taken,
///   and never if a replica has refused its leader as deposed.
/// - A peer never disables the last in-sync replica that it uses.
///
/// See `docs/contributing/protocols.md#writes` and `docs/contributing/protocols.md#reads`.
public final class ReplicaRoutingAndConsistencyRules {
  private ReplicaRoutingAndConsistencyRules() {}

  /** Returns the other peers to which a new operation is replicated. */
  public static List<PeerId> targets(ReplicaSet set) {
    return set.states().entrySet().stream()
        .filter(entry -> entry.getValue().getsWrites())
        .map(entry -> entry.getKey())
        .filter(peer -> !peer.equals(set.self()) && set.isEnabled(peer))
        .toList();
  }

  /**
   * Returns true if a write must wait for this target, and marks it Dead if it fails. That holds
   * for a Listener only while the in-sync replicas are too few for the write consistency factor.
   */
  public static boolean isAwaited(ReplicaSet set, PeerId peer) {
    if (!set.isListening(peer)) {
      return true;
    }
    long inSync = set.states().keySet().stream().filter(set::isInSync).count();
    return set.states().keySet().stream()
        .filter(set::isListening)
        .limit(Math.max(0, set.writeFactor() - inSync))
        .anyMatch(peer::equals);
  }

  /**
   * Returns the peers that may lead a write, best first. With weak ordering this peer is preferred;
   * otherwise all peers select the same leader: the elected one, or the highest peer id.
   *
   * @param fitness how well a peer suits {@link PeerUse#LEAD}
   */
  public static List<PeerId> leaders(
      ReplicaSet set, Ordering ordering, Function<PeerId, Fitness> fitness) {
    return switch (ordering) {
      case WEAK -> byFitness(eligibleLeaders(set), fitness, peer -> peer.equals(set.self()));
      case MEDIUM -> orderedLeaders(set, fitness);
      case STRONG -> {
        var regular = set.regular();
        if (regular.isEmpty() || set.settings().isLinearizable()) {
          yield orderedLeaders(set, fitness);
        }
        var highest = regular.getLast();
        yield switch (fitness.apply(highest)) {
          case FIT ->
              eligibleLeaders(set).contains(highest)
                  ? List.of(highest)
                  : orderedLeaders(set, fitness);
          case LAST_RESORT -> orderedLeaders(set, fitness);
          // As in Qdrant, these writes fail while the highest peer is down.
          case UNFIT -> List.of(highest);
        };
      }
    };
  }

  private static List<PeerId> orderedLeaders(ReplicaSet set, Function<PeerId, Fitness> fitness) {
    return byFitness(eligibleLeaders(set).reversed(), fitness, set.leader()::isOn);
  }

  /**
   * Sorts peers by their fitness, which it reads once because it may change. Among equally fit
   * peers, the preferred one is first and the others keep their order.
   */
  private static List<PeerId> byFitness(
      List<PeerId> peers, Function<PeerId, Fitness> fitness, Predicate<PeerId> isPreferred) {
    if (peers.size() < 2) {
      return peers;
    }
    record Ranked(PeerId peer, Fitness fitness, boolean isOther) {}
    var ranked = new ArrayList<Ranked>(peers.size());
    for (var peer : peers) {
      ranked.add(new Ranked(peer, fitness.apply(peer), !isPreferred.test(peer)));
    }
    ranked.sort(Comparator.comparing(Ranked::fitness).thenComparing(Ranked::isOther));
    return ranked.stream().map(Ranked::peer).toList();
  }

  /** Returns true if {@code sampo_min_in_sync} replicas are in sync, usable and {@code counted}. */
  public static boolean hasMinInSync(ReplicaSet set, Predicate<PeerId> counted) {
    int min = set.settings().minInSync();
    return min == 1 || eligibleLeaders(set).stream().filter(counted).count() >= min;
  }

  /** Returns the error of a write that {@link #hasMinInSync} has stopped. */
  public static Rejection tooFewInSync(ReplicaId id, ReplicaSet set) {
    return new Rejection.ShardUnavailable(
        "shard %s has fewer than sampo_min_in_sync = %d replicas in sync"
            .formatted(id.shard(), set.settings().minInSync()));
  }

  /** Returns the error of a write that may have run, on too few replicas. */
  public static Rejection tooFewLogged(ReplicaId id, ReplicaSet set) {
    return new Rejection.Unavailable(
        "Fewer than sampo_min_in_sync = %d replicas of shard %s have logged the update. It may still take effect. Please retry."
            .formatted(set.settings().minInSync(), id.shard()));
  }

  /** Returns true if {@code sampo_min_in_sync} in-sync replicas have logged a write. */
  public static boolean reachedMinInSync(ReplicaSet set, List<WriteOutcome> outcomes) {
    return hasMinInSync(
        set,
        peer ->
            outcomes.stream().anyMatch(outcome -> isTaken(outcome) && outcome.peer().equals(peer)));
  }

  private static List<PeerId> eligibleLeaders(ReplicaSet set) {
    return set.enabled(ReplicaState::mayLeadWrites);
  }

  /**
   * Returns the peers that can serve a read, the fittest first.
   *
   * @param preferred the order of preference among equally fit peers
   * @param fitness how well a peer suits {@link PeerUse#READ}
   * @param selfFirst whether this peer comes before all equally fit ones
   */
  public static List<PeerId> readers(
      ReplicaSet set,
      List<PeerId> preferred,
      Function<PeerId, Fitness> fitness,
      boolean selfFirst) {
    var serving =
        preferred.stream()
            .filter(peer -> set.isEnabled(peer) && reads(set.states().get(peer)))
            .toList();
    return byFitness(serving, fitness, peer -> selfFirst && peer.equals(set.self()));
  }

  private static boolean reads(@Nullable ReplicaState state) {
    return state != null && state.servesReads();
  }

  /**
   * Returns true if this peer may stop using the given peer's replica. The only remaining healthy
   * replica may never be disabled.
   */
  public static boolean mayDisable(ReplicaSet set, PeerId peer) {
    return set.enabled(ReplicaState::isActive).stream().anyMatch(other -> !other.equals(peer));
  }

  /**
   * Returns true if enough replicas are usable to meet the write consistency factor. Disabling a
   * replica does not lower the required number, because other peers may still write to it.
   */
  public static boolean canReachFactor(ReplicaSet set) {
    return eligibleLeaders(set).size() >= needed(set);
  }

  /** Returns true if enough in-sync replicas logged a write for the write consistency factor. */
  public static boolean reachedFactor(ReplicaSet now, List<WriteOutcome> outcomes) {
    return outcomes.stream()
            .filter(outcome -> isTaken(outcome) && now.isInSync(outcome.peer()))
            .count()
        >= needed(now);
  }

  private static long needed(ReplicaSet set) {
    long complete = set.states().values().stream().filter(ReplicaState::mayLeadWrites).count();
    return Math.min(set.writeFactor(), complete);
  }

  private static boolean isTaken(WriteOutcome outcome) {
    return outcome instanceof Done || outcome instanceof Rejected;
  }

  /**
   * Decides the response to a write, and which replicas to deactivate.
   *
   * @param set the replica set when the write was sent
   * @param outcomes one per replica that it was sent to, the leader's first
   */
  public static ReplicatedWriteResult judge(ReplicaSet set, List<WriteOutcome> outcomes) {
    assert outcomes.getFirst().peer().equals(set.self()) : "the leader is not first: " + outcomes;
    assert outcomes.stream().map(WriteOutcome::peer).distinct().count() == outcomes.size()
        : "a replica counts twice: " + outcomes;
    var failures = new ArrayList<Failed>();
    int taken = 0;
    // Whether a replica that has the shard's whole content has taken the write.
    boolean truth = false;
    for (var outcome : outcomes) {
      switch (outcome) {
        case Outdated(_, var rejection) -> {
          return new ReplicatedWriteResult(null, Optional.of(rejection), List.of());
        }
        case Failed failed -> failures.add(failed);
        case Done _, Rejected _ -> {
          taken++;
          var state = set.states().get(outcome.peer());
          truth |= state != null && (state.mayLeadWrites() || state == ReplicaState.INITIALIZING);
        }
      }
    }
    var missingWrite = failures.stream().filter(failed -> counts(set, failed)).toList();
    int needed = Math.min(set.writeFactor(), set.states().size());
    if (!failures.isEmpty() && taken < needed) {
      return new ReplicatedWriteResult(
          null, Optional.of(failures.getFirst().rejection()), truth ? missingWrite : List.of());
    }
    if (!truth) {
      return new ReplicatedWriteResult(
          null,
          Optional.of(
              new Rejection.Unavailable(
                  "Failed to apply operation to at least one `Active` replica. Consistency of this"
                      + " update is not guaranteed. Please retry. ")),
          List.of());
    }
    return respond(outcomes, missingWrite);
  }

  /**
   * Returns the replicas that are listed as in sync although they did not acknowledge this write.
   *
   * @param now the replica set just before the response is sent
   */
  public static List<PeerId> missingWrite(ReplicaSet now, List<WriteOutcome> outcomes) {
    var taken =
        outcomes.stream()
            .filter(ReplicaRoutingAndConsistencyRules::isTaken)
            .map(WriteOutcome::peer)
            .toList();
    return now.states().entrySet().stream()
        .filter(entry -> entry.getValue().mayLeadWrites() && !taken.contains(entry.getKey()))
        .map(entry -> entry.getKey())
        .toList();
  }

  /**
   * Returns true if a replica that failed a write must be marked Dead. A replica that rejects the
   * write while being rebuilt is exempt, because it will get the write from its transfer source.
   */
  private static boolean counts(ReplicaSet set, Failed failed) {
    var state = set.states().get(failed.peer());
    return state != null
        && switch (state) {
          case DEAD, MANUAL_RECOVERY -> false;
          case LISTENER -> isAwaited(set, failed.peer());
          case PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, ACTIVE_READ ->
              !(failed.rejection() instanceof Rejection.Precondition);
          case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN, INITIALIZING -> true;
        };
  }

  /**
   * Combines the outcomes of a write that enough replicas have taken. A success has the worst
   * status, and the operation id of the highest peer. The leader's rejection overrides it.
   */
  private static ReplicatedWriteResult respond(
      List<WriteOutcome> outcomes, List<Failed> missingWrite) {
    UpdateResult result = null;
    PeerId highest = null;
    for (var outcome : outcomes) {
      if (outcome instanceof Done(var peer, var done)) {
        var status = result == null ? done.status() : worse(result.status(), done.status());
        boolean first = highest == null || ReplicaSet.BY_ID.compare(peer, highest) > 0;
        highest = first ? peer : highest;
        var id = first || result == null ? done.operationId() : result.operationId();
        result = new UpdateResult(id, status);
      }
    }
    var lead = outcomes.getFirst();
    if (result == null || lead instanceof Rejected) {
      for (var outcome : outcomes) {
        if (outcome instanceof Rejected(_, var rejection)) {
          return new ReplicatedWriteResult(null, Optional.of(rejection), missingWrite);
        }
      }
    }
    if (result == null) {
      throw new IllegalArgumentException("a write that nobody took is not answered");
    }
    return new ReplicatedWriteResult(result, Optional.empty(), missingWrite);
  }

  private static UpdateResult.Status worse(UpdateResult.Status one, UpdateResult.Status other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
