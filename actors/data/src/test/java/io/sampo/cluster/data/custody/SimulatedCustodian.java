package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyFacts.Fit;
import io.sampo.cluster.data.custody.CopyFacts.Role;
import io.sampo.cluster.data.custody.CopyFacts.Shard;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.cluster.data.hosting.ReplicaAssignmentPublisher;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Replaces the {@link Custodian} in the simulations of replication, whose replicas have no folders.
 * It runs the real {@link HandOver} and {@link CopyRules} for dropped replicas.
 */
public final class SimulatedCustodian {
  private static final Backoff VISITS = Backoff.ofMillis(50, 1000);

  private final InSyncReplicaProbe probe;
  private final ReplicaAssignmentPublisher publisher;
  private final Scheduler scheduler;
  private final Predicate<ReplicaId> isOnDisk;
  private final Map<ReplicaId, HandOver> dropped = new HashMap<>();
  private final Set<ReplicaId> spare = new HashSet<>();

  public SimulatedCustodian(
      InSyncReplicaProbe probe,
      ReplicaAssignmentPublisher publisher,
      Scheduler scheduler,
      Predicate<ReplicaId> isOnDisk) {
    this.probe = probe;
    this.publisher = publisher;
    this.scheduler = scheduler;
    this.isOnDisk = isOnDisk;
  }

  /** Publishes the assignments of a catalog, and watches the replicas that it drops. */
  public void follow(CatalogState catalog) {
    spare.removeIf(id ->
        !isOnDisk.test(id)
            || catalog.stateAt(probe.self(), id).filter(ReplicaState::holdsData).isPresent());
    for (var id : List.copyOf(spare)) {
      if (catalog.stateAt(probe.self(), id).filter(CopyEvidence::isBeingFilled).isPresent()) {
        probe.replicas().setOutdated(id, true);
        spare.remove(id);
      }
    }
    var hosted = new HashSet<>(probe.replicas().all().keySet());
    publisher.publish(new CompletableFuture<>());
    dropped
        .keySet()
        .removeIf(id -> !catalog.hasShard(id) || catalog.stateAt(probe.self(), id).isPresent());
    for (var entry : catalog.collections().values()) {
      for (var shard : entry.shardIds()) {
        var id = entry.replica(shard);
        if (entry.stateAt(probe.self(), shard).isEmpty() && !dropped.containsKey(id)) {
          if (hosted.contains(id) || isOnDisk.test(id)) {
            publisher.keep(id);
            dropped.put(id, new HandOver(probe, id, catalog.index()));
            visitLater(dropped.get(id), 1);
          } else {
            publisher.dismiss(id);
          }
        }
      }
    }
  }

  private void visitLater(HandOver handOver, int visits) {
    scheduler.later(VISITS.after(visits), () -> visit(handOver, visits));
  }

  private void visit(HandOver handOver, int visits) {
    var id = handOver.id();
    if (!handOver.equals(dropped.get(id))) {
      return;
    }
    var fit = probe.replicas().isSuperseded(id) ? Fit.SUPERSEDED : Fit.USABLE;
    var asked =
        fit == Fit.SUPERSEDED
            ? probe
                .held(id, 0)
                .thenApply(held ->
                    held.isEmpty()
                        ? HandOver.Result.UNKNOWN
                        : new HandOver.Result(CopyFacts.Answer.HELD, false))
            : handOver.run(spare.contains(id));
    asked
        .exceptionally(_ -> HandOver.Result.UNKNOWN)
        .thenAccept(result -> {
          if (handOver.equals(dropped.get(id)) && !decide(id, fit, result)) {
            visitLater(handOver, visits + 1);
          }
        });
  }

  /** Returns true if the replica has left. The model has no place for copies that are set aside. */
  private boolean decide(ReplicaId id, Fit fit, HandOver.Result result) {
    if (result.isSpare()) {
      spare.add(id);
    }
    var facts =
        new CopyFacts(Place.COLLECTIONS, Shard.EXISTS, Role.NONE, fit, result.answer(), false);
    boolean leaves = CopyRules.decide(facts).action().vacates();
    if (leaves) {
      dropped.remove(id);
      spare.remove(id);
      publisher.dismiss(id);
    }
    return leaves;
  }
}
