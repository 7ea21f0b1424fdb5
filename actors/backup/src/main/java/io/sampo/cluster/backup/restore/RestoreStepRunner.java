package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.VectorShape;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the work of one step of a restore. Every step can be repeated after a crash. */
record RestoreStepRunner(BackupContext context, RestoreRun run) {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreStepRunner.class);

  /** How long to wait for points that are hidden until they are indexed. */
  private static final Duration INDEXING_TIMEOUT = Duration.ofHours(2);

  /** How long to wait for replicas whose recovery does not start. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

  /** Blocks, and returns the step to commit next. */
  RestoreEntry.Step next() {
    var next = work(run.restore().step());
    if (next.stage() == RestoreStage.FINISHED) {
      new RestorePreparer(context, run).createUnfilledKeys();
      awaitVisible();
    }
    return next;
  }

  /**
   * With {@code prevent_unoptimized}, reads show the former points until the new ones are indexed.
   */
  private void awaitVisible() {
    var entry = run.entry();
    var visible =
        context
            .points()
            .awaitVisible(entry, run.plan().targets(entry), INDEXING_TIMEOUT)
            .toCompletableFuture();
    if (!run.await(INDEXING_TIMEOUT, _ -> visible.isDone()) || !visible.join()) {
      if (Thread.currentThread().isInterrupted()) {
        throw RejectedException.shardUnavailable("peer " + context.self() + " is stopping");
      }
      LOG.warn(
          "Some restored points of collection {} stay hidden until they are indexed", entry.name());
    }
  }

  private RestoreEntry.Step work(RestoreEntry.Step step) {
    return switch (step.stage()) {
      case VALIDATING -> validate(step);
      case PREPARING -> {
        new RestorePreparer(context, run).prepare();
        yield step.at(RestoreStage.COPYING, step.done());
      }
      case COPYING -> step.done() < step.total() ? copy(step) : endCopying(step);
      case INSTALLING -> install(step, Objects.requireNonNull(step.installation()));
      case REPLAYING -> replay(step);
      case REPLICATING -> awaitReplicas(step);
      case DISCARDING, FINISHED, FAILED, ABORTED ->
          throw new IllegalStateException("no work in " + step);
    };
  }

  private RestoreEntry.Step validate(RestoreEntry.Step step) {
    int done = run.source().validate(step.done());
    return done < step.total()
        ? step.at(RestoreStage.VALIDATING, done)
        : new RestoreEntry.Step(step.peer(), RestoreStage.PREPARING, 0, run.plan().shards().size());
  }

  private RestoreEntry.Step copy(RestoreEntry.Step step) {
    var entry = run.entry();
    var plan = run.plan();
    int shard = plan.shards().get(step.done());
    var target = RestorePlan.target(entry, plan.content(), shard);

    var kept = run.retention().shards();
    if (plan.targets(entry, shard).stream()
        .anyMatch(one -> !kept.contains(one) && isLost(entry, one))) {
      return step.at(RestoreStage.PREPARING, step.done());
    }
    var holders = holders(entry, target);
    boolean isSole = entry.replicas(target).size() == 1;
    boolean takesFiles =
        !kept.contains(target)
            && !holders.isEmpty()
            && !plan.content().foreignPoints()
            && entry.indexes().equals(plan.content().indexes())
            && VectorShape.of(entry.config().params())
                .equals(VectorShape.of(plan.content().config().params()))
            && plan.renumberedKey(entry, shard).isEmpty();
    var holder =
        takesFiles ? run.source().stage(plan, shard, holders, isSole) : Optional.<PeerId>empty();
    return holder.isPresent() ? step.installing(target, holder.get()) : write(step);
  }

  private RestoreEntry.Step install(
      RestoreEntry.Step step, RestoreEntry.Installation installation) {
    var entry = run.entry();
    var target = installation.shard();
    if (entry.stateAt(installation.holder(), target).filter(ReplicaState::isActive).isEmpty()) {
      // Its peer was removed, or another replica was promoted.
      return step.at(RestoreStage.PREPARING, step.done());
    }
    var plan = run.plan();
    long index = context.state().index();
    return run.source()
            .install(
                plan,
                plan.shards().get(step.done()),
                entry.replica(target),
                installation.holder(),
                index)
        ? step.at(RestoreStage.COPYING, step.done() + 1)
        : write(step);
  }

  private RestoreEntry.Step write(RestoreEntry.Step step) {
    var target =
        new RestoreTarget(
            run.entry(),
            run.retention().shards(),
            context.points().guardedBy(run::entry),
            context.incarnations(),
            context.engines());
    run.source().write(run.plan(), run.plan().shards().get(step.done()), target);
    return step.at(RestoreStage.COPYING, step.done() + 1);
  }

  private RestoreEntry.Step endCopying(RestoreEntry.Step step) {
    int chunks = run.source().chunksToReplay();
    return chunks == 0
        ? restoreAliases(step)
        : new RestoreEntry.Step(step.peer(), RestoreStage.REPLAYING, 0, chunks);
  }

  private RestoreEntry.Step replay(RestoreEntry.Step step) {
    awaitWritable();
    var entry = run.entry();
    var ofShards =
        new RestoreEntry.Step(step.peer(), RestoreStage.PREPARING, 0, run.plan().shards().size());
    if (run.plan().targets(entry).stream().anyMatch(shard -> isLost(entry, shard))) {
      return ofShards;
    }
    int done = run.source().replay(step.done(), entry.uuid());
    return done < step.total()
        ? step.at(RestoreStage.REPLAYING, done)
        : replicating(ofShards, run.entry());
  }

  /**
   * A shard has one replica after its files are installed. If writes need more, they would fail for
   * as long as the others are rebuilt, which can outlast the retries of a step.
   */
  private void awaitWritable() {
    var config = run.entry().config();
    boolean waits =
        config.params().writeConsistencyFactor() > 1 || config.settings().minInSync() > 1;
    while (waits && !Thread.currentThread().isInterrupted()) {
      waits =
          !run.await(STALL_TIMEOUT, entry -> unreplicated(entry).isEmpty())
              && !run.entry().transfers().isEmpty();
    }
  }

  /** Restores the aliases after the job's last shard, and ends the copying. */
  private RestoreEntry.Step restoreAliases(RestoreEntry.Step step) {
    var entry = run.entry();
    var aliases =
        run.source().outline().aliases().entrySet().stream()
            .<AliasAction>map(alias -> new AliasAction.Create(alias.getValue(), alias.getKey()))
            .toList();
    if (!aliases.isEmpty() && run.restore().job().next().isEmpty()) {
      context.commit(new CatalogCommand.ChangeAliases(aliases));
    }
    return replicating(step, entry);
  }

  /**
   * Waits until more shards have all their replicas on live peers, which the supervisor recovers.
   */
  private RestoreEntry.Step awaitReplicas(RestoreEntry.Step step) {
    boolean progressed = run.await(STALL_TIMEOUT, entry -> !replicating(step, entry).equals(step));
    var entry = run.entry();
    if (progressed || !entry.transfers().isEmpty()) {
      return replicating(step, entry);
    }
    for (var shard : unreplicated(entry)) {
      if (holders(entry, shard).isEmpty()) {
        throw RestoreRun.unavailable(shard, "its only restored replica is down");
      }
    }
    // The points are restored, and the recovery goes on without the restore.
    return step.at(RestoreStage.FINISHED, step.total());
  }

  private RestoreEntry.Step replicating(RestoreEntry.Step step, CollectionEntry entry) {
    var pending = unreplicated(entry);
    if (pending.stream().anyMatch(shard -> isLost(entry, shard))) {
      return step.at(RestoreStage.PREPARING, 0);
    }
    return step.at(
        pending.isEmpty() ? RestoreStage.FINISHED : RestoreStage.REPLICATING,
        Math.max(0, step.total() - pending.size()));
  }

  /** Returns the restored shards with a replica that is up and not rebuilt yet. */
  private List<ShardId> unreplicated(CollectionEntry entry) {
    return entry.unsettledShards().stream()
        .filter(shard -> entry.epochsOf(shard).incarnation() > run.restore().started())
        .filter(shard ->
            entry
                .holders(shard, state -> !state.isHealthy())
                .anyMatch(peer -> context.members().allows(PeerUse.TAKE, peer)))
        .toList();
  }

  private List<PeerId> holders(CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, ReplicaState.ACTIVE::equals)
        .filter(peer -> context.members().allows(PeerUse.WORK, peer))
        .toList();
  }

  private static boolean isLost(CollectionEntry entry, ShardId shard) {
    return entry.replicas(shard).values().stream().noneMatch(IncarnationRules::isInSync);
  }
}
