package io.sampo.shard.replication;

import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ReplicationComponents.Dependencies;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects replicas that missed operations without a reported failure, for example when a leader
 * died while replicating a write. It compares each Active or Listener replica with the local
 * replica's version vector from a few seconds ago, and tells lagging replicas to catch up.
 * Thread-safe.
 */
public final class AntiEntropy {
  private static final Logger LOG = LoggerFactory.getLogger(AntiEntropy.class);

  /**
   * The interval between checks for missed operations. It is longer than most writes take. A write
   * that takes longer only causes an unnecessary catch-up.
   */
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /** Spreads the checks of the replicas that a starting peer finds closed. */
  private static final int MAX_CLOSED_PER_ROUND = 500;

  private final ReplicaRegistry replicas;
  private final ReplicaSetTracker sets;
  private final ReplicaClient client;
  private final ReplicaDeactivator deactivation;
  private final Dependencies dependencies;
  private final Map<ReplicaId, Seen> seen = new ConcurrentHashMap<>();

  /** The replicas that have closed and were not checked since. */
  private final Set<ReplicaId> closed = ConcurrentHashMap.newKeySet();

  /**
   * The result of the previous check of a local replica.
   *
   * @param versionVector the replica's version vector at that check
   * @param settled whether the other replicas have already been compared with that vector
   */
  private record Seen(VersionVector versionVector, boolean settled) {}

  AntiEntropy(ReplicaSetTracker sets, ReplicaDeactivator deactivation, Dependencies dependencies) {
    this.replicas = dependencies.replicas();
    this.sets = sets;
    this.client = dependencies.client();
    this.deactivation = deactivation;
    this.dependencies = dependencies;
  }

  public void start() {
    replicas.onClosed(id -> {
      if (sets.hasOthers(id)) {
        closed.add(id);
      }
    });
    dependencies.scheduler().repeat(PERIOD, dependencies.executor(), this::check);
  }

  /** Checks the open replicas, and each closed one until the others have been compared with it. */
  private void check() {
    var all = new HashMap<>(replicas.resident());
    seen.entrySet().removeIf(last -> !all.containsKey(last.getKey()) && last.getValue().settled());
    var due = closed.stream().limit(MAX_CLOSED_PER_ROUND).toList();
    due.forEach(closed::remove);
    Stream.concat(due.stream(), seen.keySet().stream())
        .forEach(id ->
            replicas
                .find(id)
                .filter(replica -> replica.damage().isEmpty())
                .ifPresent(replica -> all.putIfAbsent(id, replica)));
    seen.keySet().retainAll(all.keySet());
    all.forEach((id, replica) -> {
      var states = sets.of(id).states();
      if (states.size() > 1 && replica.state().isActive() && replica.isCaughtUp()) {
        check(id, replica, others(id));
      } else if (!replica.isResident()) {
        seen.remove(id);
      }
    });
  }

  private List<PeerId> others(ReplicaId id) {
    var set = sets.of(id);
    return set.others(set.enabled(state -> state.isActive() || state == ReplicaState.LISTENER));
  }

  private void check(ReplicaId id, ReplicaHandle replica, List<PeerId> others) {
    replica
        .log()
        .position()
        .thenAccept(now -> compare(id, now, others))
        .exceptionally(failure -> {
          LOG.debug("Anti-entropy check of {} failed: {}", id, failure.toString());
          return null;
        });
  }

  private void compare(ReplicaId id, ReplicaPosition now, List<PeerId> others) {
    var before = seen.put(id, new Seen(now.versionVector(), true));
    if (before == null || !before.versionVector().equals(now.versionVector())) {
      seen.put(id, new Seen(now.versionVector(), false));
    }
    if (before == null || before.settled()) {
      return;
    }
    for (var peer : others) {
      client
          .version(peer, id, REQUEST_TIMEOUT)
          .thenAccept(holding -> {
            if (!holding.versionVector().covers(before.versionVector())) {
              repair(id, peer);
              recheckListener(id, peer);
            }
          })
          .exceptionally(_ -> {
            recheckListener(id, peer); // any other replica becomes Dead if it misses a write
            return null;
          });
    }
  }

  /** Repeats the check until a Listener passes it. A silent one catches up when it returns. */
  private void recheckListener(ReplicaId id, PeerId peer) {
    if (sets.of(id).isListening(peer) && dependencies.peers().allows(PeerUse.CALL, peer)) {
      seen.merge(
          id,
          new Seen(VersionVector.NONE, false),
          (last, _) -> new Seen(last.versionVector(), false));
    }
  }

  private void repair(ReplicaId id, PeerId peer) {
    LOG.info("replica of {} on peer {} lacks operations that others have", sets.describe(id), peer);
    dependencies.foundDifference().run();
    client
        .requestCatchUp(peer, id, REQUEST_TIMEOUT)
        .whenComplete((all, failure) -> {
          if (failure == null && !all) {
            deactivation.deactivate(id, peer, "it lacks operations that are no longer in the WAL");
          }
        });
  }
}
