package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.control.catalog.UndoRules;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.VectorShape;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills some shards of a fork on all their peers. A replica that fails is left to recovery, as long
 * as another one succeeds. Every step can be repeated after a crash. Methods block.
 *
 * <p>A deleted shard has no source left in which the writes of two halves could meet. If the
 * cluster has halves, its restore therefore merges the files of all replicas, and waits for each.
 */
record ForkStepRunner(
    Catalog catalog, PeerTasks tasks, CollectionEntry entry, RestoreEntry restore) {
  private static final Logger LOG = LoggerFactory.getLogger(ForkStepRunner.class);

  /** Bounds the replicas that a peer pins at once, and the work that a crash repeats. */
  private static final int SHARDS_PER_STEP = 32;

  /** Returns the command that commits the next step. */
  CatalogCommand.AdvanceRestore next() {
    var step = restore.step();
    var wanted = new LinkedHashMap<ShardId, List<PeerId>>();
    var shards = restore.forkedShards(entry);
    shards.stream()
        .skip(step.done())
        .limit(SHARDS_PER_STEP)
        .forEach(shard -> wanted.put(shard, holders(shard)));
    requireUnchangedSource(wanted);
    var filled = merges() ? merge(wanted) : align(link(wanted));
    requireUnchangedSource(Map.of());

    var failed = new LinkedHashMap<ShardId, List<PeerId>>();
    wanted.forEach(
        (shard, peers) -> failed.put(shard, without(peers, filled.getOrDefault(shard, List.of()))));
    failed.values().removeIf(List::isEmpty);
    int done = step.done() + wanted.size();
    if (done == step.total() && shards.stream().anyMatch(shard -> holders(shard).isEmpty())) {
      throw failure("a peer with its only replica of a shard was removed");
    }
    var next = step.at(done < step.total() ? RestoreStage.COPYING : RestoreStage.FINISHED, done);
    return new CatalogCommand.AdvanceRestore(
        entry.uuid(), restore.since(), next, null, failed, null);
  }

  private boolean merges() {
    return restore.fork().orElseThrow().deletion() != 0
        && !entry.config().settings().isLinearizable()
        && tasks.members().hasHalves();
  }

  /**
   * Returns the wanted peers that have the writes of all replicas, or throws if a shard has none.
   */
  private Map<ShardId, List<PeerId>> merge(Map<ShardId, List<PeerId>> wanted) {
    var all = new LinkedHashMap<ShardId, List<PeerId>>();
    wanted.forEach((shard, peers) -> {
      var writers = UndoRules.loneWriters(catalog.state(), entry, shard);
      all.put(shard, Stream.concat(peers.stream(), writers.stream()).distinct().toList());
    });
    var unlinked = run(ForkTask.Phase.LINK, all);
    unlinked.values().stream()
        .flatMap(errors -> errors.values().stream())
        .filter(error -> !isLost(error))
        .findFirst()
        .ifPresent(error -> {
          throw new RejectedException(error);
        });
    var linked = survivors(wanted, unlinked);
    all.replaceAll(
        (shard, peers) -> without(peers, unlinked.getOrDefault(shard, Map.of()).keySet()));
    all.values().removeIf(peers -> peers.size() == 1);
    return survivors(linked, run(ForkTask.Phase.MERGE, all));
  }

  /** Returns true if a peer's files are gone or damaged, so that no repetition gets them. */
  private static boolean isLost(Rejection error) {
    return error instanceof Rejection.NotFound
        || DamagedReplicaException.descriptionIn(new RejectedException(error)).isPresent();
  }

  /** Returns the peers that have linked each shard, or throws if some shard has none. */
  private Map<ShardId, List<PeerId>> link(Map<ShardId, List<PeerId>> wanted) {
    return survivors(wanted, run(ForkTask.Phase.LINK, wanted));
  }

  /** Returns the peers that have no error, or throws if some shard has none. */
  private Map<ShardId, List<PeerId>> survivors(
      Map<ShardId, List<PeerId>> shards, Map<ShardId, Map<PeerId, Rejection>> errors) {
    var left = new LinkedHashMap<ShardId, List<PeerId>>();
    shards.forEach((shard, peers) -> {
      var failed = errors.getOrDefault(shard, Map.of());
      if (failed.keySet().containsAll(peers)) {
        throw errorOf(failed.values());
      }
      left.put(shard, without(peers, failed.keySet()));
    });
    if (!errors.isEmpty()) {
      LOG.warn("Replicas of {} are left to recovery, by shard and peer: {}", entry.name(), errors);
    }
    return left;
  }

  /** Returns an error that a repeated step may overcome, unless every replica is damaged. */
  private RejectedException errorOf(Collection<Rejection> errors) {
    var all = errors.stream().map(RejectedException::new).toList();
    return all.stream()
        .filter(error -> DamagedReplicaException.descriptionIn(error).isEmpty())
        .findFirst()
        .orElseGet(
            () -> failure(DamagedReplicaException.descriptionIn(all.getFirst()).orElseThrow()));
  }

  /** Returns the peers whose replicas are equal: those that have all writes, or else any one. */
  private Map<ShardId, List<PeerId>> align(Map<ShardId, List<PeerId>> linked) {
    var replicated = new LinkedHashMap<>(linked);
    replicated.values().removeIf(peers -> peers.size() == 1);
    var equal = new LinkedHashMap<>(linked);
    run(ForkTask.Phase.ALIGN, replicated)
        .forEach((shard, failed) -> {
          var peers = linked.getOrDefault(shard, List.of());
          var aligned = without(peers, failed.keySet());
          var reachable =
              peers.stream()
                  .filter(peer -> failed.get(peer) instanceof Rejection.Precondition)
                  .limit(1)
                  .toList();
          if (aligned.isEmpty() && reachable.isEmpty()) {
            throw new RejectedException(failed.values().iterator().next());
          }
          equal.put(shard, aligned.isEmpty() ? reachable : aligned);
        });
    return equal;
  }

  /** Runs a phase on all peers in parallel, and returns the errors by shard and peer. */
  private Map<ShardId, Map<PeerId, Rejection>> run(
      ForkTask.Phase phase, Map<ShardId, List<PeerId>> shards) {
    var results = new HashMap<PeerId, CompletableFuture<ForkTask.Result>>();
    for (var peer : shards.values().stream().flatMap(List::stream).distinct().toList()) {
      var own = new LinkedHashMap<>(shards);
      own.values().removeIf(peers -> !peers.contains(peer));
      results.put(peer, ask(peer, new ForkTask(phase, entry.uuid(), restore.since(), own)));
    }
    var errors = new HashMap<ShardId, Map<PeerId, Rejection>>();
    results.forEach((peer, result) ->
        result
            .join()
            .errors()
            .forEach((shard, error) ->
                errors.computeIfAbsent(shard, _ -> new HashMap<>()).put(peer, error)));
    return errors;
  }

  private CompletableFuture<ForkTask.Result> ask(PeerId peer, ForkTask task) {
    var error = new Rejection.ShardUnavailable("peer " + peer + " does not respond");
    var unreachable =
        new ForkTask.Result(
            task.shards().keySet().stream().collect(Collectors.toMap(shard -> shard, _ -> error)));
    return tasks.members().allows(PeerUse.WORK, peer)
        ? tasks
            .ask(peer, RestoreCalls.FORK, new RestoreCalls.Fork(task))
            .exceptionally(_ -> unreachable)
        : CompletableFuture.completedFuture(unreachable);
  }

  /** Fails the fork if the source's files no longer fit it, or no longer are on its peers. */
  private void requireUnchangedSource(Map<ShardId, List<PeerId>> needed) {
    if (restore.fork().orElseThrow().deletion() != 0) {
      return; // its files do not change
    }
    var source =
        catalog
            .state()
            .collection(restore.fork().orElseThrow().collection())
            .orElseThrow(() -> failure("its source was deleted"));
    var restored = source.restore();
    if (source.lastResharding() > restore.started()
        || (restored != null && restored.started() > restore.started())) {
      throw failure("its source was resharded or restored meanwhile");
    }
    if (!VectorShape.of(source.config().params()).equals(VectorShape.of(entry.config().params()))
        || !source.config().versions().recreatedAfter(restore.started()).isEmpty()) {
      throw failure("the named vectors changed meanwhile");
    }
    for (var key : source.keys()) {
      // Its points may have left the fallback key before that was linked.
      if (key.firstShard() <= entry.lastKeyed()
          && entry.key(key.key()).isEmpty()
          && !ShardKeyProperties.awaitsPoints(source, key)) {
        throw failure("the shard key " + key.key().shown() + " got its points meanwhile");
      }
    }
    needed.forEach((shard, peers) -> {
      if (peers.stream()
          .flatMap(peer -> source.stateAt(peer, shard).stream())
          .noneMatch(ReplicaState::isActive)) {
        throw failure("shard " + shard + " of its source was moved or deleted meanwhile");
      }
    });
  }

  private RejectedException failure(String reason) {
    return RejectedException.badRequest(
        "The %s %s failed, because %s; try again"
            .formatted(
                restore.fork().orElseThrow().deletion() == 0 ? "fork" : "restore of",
                entry.name(),
                reason));
  }

  private List<PeerId> holders(ShardId shard) {
    return IncarnationRules.carriedOver(entry, shard);
  }

  private static List<PeerId> without(List<PeerId> peers, Collection<PeerId> removed) {
    return peers.stream().filter(peer -> !removed.contains(peer)).toList();
  }
}
