package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreOutcome;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts restores whose source is on this peer, and runs their steps when a supervisor asks. It
 * retains a source until its restore has ended. Thread-safe.
 */
public final class RestoreService {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreService.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

  /** How long a caller waits for its turn, and then for the end of its restore. */
  private static final Duration WAIT_TIMEOUT = Duration.ofDays(7);

  private final BackupContext context;
  private final Function<RestoreEntry.Job, RestoreSource> reopen;
  private final StagedSnapshots snapshots;
  private final Map<UUID, RestoreSource> sources = new ConcurrentHashMap<>();

  /** The jobs whose callers are waiting; the catalog may not have them yet. */
  private final Set<UUID> awaited = ConcurrentHashMap.newKeySet();

  /** Orders the steps of each job, and the release of its source. */
  private final PerKeyTaskQueue<UUID> turns = new PerKeyTaskQueue<>();

  /** True once this peer has opened its shards. */
  private volatile boolean isStarted;

  /** Creates the service; {@code reopen} opens the source of a job that this peer takes up. */
  public RestoreService(
      BackupContext context,
      StagedSnapshots snapshots,
      Function<RestoreEntry.Job, RestoreSource> reopen) {
    this.context = context;
    this.snapshots = snapshots;
    this.reopen = reopen;
  }

  /** Starts serving the calls of restores and forks. */
  public void serve() {
    var peers = context.peers();
    peers.serveAction(RestoreCalls.RUN_STEP, context.shortTasks(), this::runStep);
    var forks = new LocalForkReplicas(context);
    peers.serve(RestoreCalls.FORK, context.shortTasks(), fork -> forks.run(fork.task()));
  }

  /** Accepts steps from now on, and starts deleting the sources that no restore needs. */
  public void start() {
    isStarted = true;
    context.scheduler().repeat(SWEEP_INTERVAL, context.restoreSteps(), this::sweep);
  }

  /** Restores all collections of the source, which it closes when the restore ends. Blocks. */
  public void restore(RestoreSource source, Consumer<String> warnings) {
    var outline = source.outline();
    var id = outline.id();
    awaited.add(id);
    sources.put(id, source);
    try {
      requireAvailable(outline);
      if (outline.plans().isEmpty()) {
        return;
      }
      for (var plan : outline.plans()) {
        new RestoredKeys(plan, context.members().known())
            .warnings(context.state())
            .forEach(warnings.andThen(LOG::warn));
      }
      var job = new RestoreEntry.Job(id, outline.origin(), 0, outline.plans().size());
      startAndAwait(job, source);
      // A slow peer fails nothing.
      Futures.join(
          context
              .members()
              .awaitCatalog(context.state().index(), MetadataCommandClient.DEFAULT_TIMEOUT)
              .exceptionally(_ -> null));
      Futures.join(release(id));
    } finally {
      awaited.remove(id);
      // After a start without a response, only current metadata show whether the restore runs.
      if (context.members().isUpToDate() && !runningJobs().contains(id)) {
        var _ = release(id);
      }
    }
  }

  /** Rejects a restore that could only wait, before it changes anything. */
  private void requireAvailable(RestoreSource.Outline outline) {
    if (!context.opensShards()) {
      throw RejectedException.precondition("this peer is in recovery mode, and restores nothing");
    }
    for (var plan : outline.plans()) {
      var entry = context.state().resolve(plan.collection()).orElse(null);
      if (entry == null) {
        continue;
      }
      RejectedException.throwIfPresent(StandbyRules.readOnly(context.state(), entry));
      if (!queues(outline.origin()) && entry.runningRestore().isPresent()) {
        throw new RejectedException(RestoreRules.unfinished(entry).orElseThrow());
      }
      for (var shard : plan.targets(entry)) {
        if (outline.retention().shards().contains(shard)) {
          RestorePreparer.requireKeepable(context, entry, shard);
          continue;
        }
        var inSync =
            context.members().known().stream()
                .filter(peer ->
                    entry.stateAt(peer, shard).filter(IncarnationRules::isInSync).isPresent())
                .toList();
        if (!inSync.isEmpty()
            && inSync.stream().noneMatch(peer -> context.members().allows(PeerUse.WORK, peer))) {
          throw RestoreRun.unavailable(
              shard,
              "its in-sync replicas are down" + IncarnationRules.listenerAdvice(entry, shard));
        }
      }
    }
  }

  /** Snapshots wait for their turn, because tools upload those of a collection's shards at once. */
  private static boolean queues(RestoreEntry.Source origin) {
    return origin instanceof RestoreEntry.Source.Snapshot;
  }

  private void startAndAwait(RestoreEntry.Job job, RestoreSource source) {
    var outcome =
        new RestoreOutcome(
            job.id(), source.outline().plans().stream().map(RestorePlan::collection).toList());
    // Listen first: the next restore of the collection may replace the outcome at once.
    var _ = context.catalog().await(outcome, WAIT_TIMEOUT);
    try {
      startInTurn(job, source);
    } catch (RuntimeException e) {
      outcome.cancel();
      throw e;
    }
    outcome.startedBy(context.state().index());
    Futures.join(context.catalog().await(outcome, WAIT_TIMEOUT));
    outcome.requireSuccess();
  }

  private void startInTurn(RestoreEntry.Job job, RestoreSource source) {
    var name = source.outline().plans().getFirst().collection();
    while (true) {
      var before = context.state().resolve(name).map(CollectionEntry::restore);
      try {
        context.commit(startCommand(job, source, null));
        return;
      } catch (CompletionException e) {
        var other =
            context
                .state()
                .resolve(name)
                .map(CollectionEntry::restore)
                .filter(last -> !last.job().id().equals(job.id()));
        boolean lostTurn =
            other.filter(last -> last.stage().isRunning() || !other.equals(before)).isPresent();
        if (!queues(job.source())
            || !lostTurn
            || !(Futures.cause(e) instanceof RejectedException error)
            || error.rejection().isTransient()) {
          throw e;
        }
      }
      Futures.join(
          context
              .catalog()
              .await(
                  state -> state.resolve(name).flatMap(CollectionEntry::runningRestore).isEmpty(),
                  WAIT_TIMEOUT));
    }
  }

  private CatalogCommand.StartRestore startCommand(
      RestoreEntry.Job job,
      RestoreSource source,
      CatalogCommand.@Nullable AdvanceRestore previous) {
    var plan = source.outline().plans().get(job.position());
    var step =
        job.position() == 0 && source.shardsToValidate() > 0
            ? new RestoreEntry.Step(
                context.self(), RestoreStage.VALIDATING, 0, source.shardsToValidate())
            : new RestoreEntry.Step(
                context.self(), RestoreStage.PREPARING, 0, plan.shards().size());
    var existing = context.state().resolve(plan.collection());
    if (existing.isPresent() && !job.makesCopy()) {
      return new CatalogCommand.StartRestore(existing.get().uuid(), null, job, step, previous);
    }
    var creation = context.points().creation(plan.collection(), plan.content().config());
    return new CatalogCommand.StartRestore(creation.uuid(), creation, job, step, previous);
  }

  /** Runs a step and commits the next, unless it is over. Blocks. */
  private void runStep(RestoreCalls.RunStep step) {
    if (!isStarted || !context.opensShards()) {
      throw RejectedException.shardUnavailable(
          "peer " + context.self() + " has not opened its shards");
    }
    Futures.join(context.catalog().await(step.since(), BackupContext.COMMIT_TIMEOUT));
    Runnable work = () -> current(step).ifPresent(now -> run(step.collection(), now));
    current(step).ifPresent(restore -> Futures.join(inTurn(restore.job().id(), work)));
  }

  private Optional<RestoreEntry> current(RestoreCalls.RunStep step) {
    return context
        .state()
        .collection(step.collection())
        .flatMap(CollectionEntry::runningRestore)
        .filter(restore -> restore.since() == step.since());
  }

  private void run(UUID collection, RestoreEntry restore) {
    if (restore.fork().isEmpty()) {
      runFromSource(collection, restore);
    } else {
      context
          .state()
          .collection(collection)
          .ifPresent(entry ->
              context.commit(
                  new ForkStepRunner(context.catalog(), context.peers(), entry, restore).next()));
    }
  }

  private void runFromSource(UUID collection, RestoreEntry restore) {
    var job = restore.job();
    var source = sources.get(job.id());
    if (source == null) {
      source = reopen.apply(job);
      sources.put(job.id(), source);
    }
    var run = new RestoreRun(context, collection, restore, source);
    var next = new RestoreStepRunner(context, run).next();
    boolean isFinished = next.stage() == RestoreStage.FINISHED;
    // A peer of 0.6.0 would fill a missing shard without reporting that.
    var missing =
        (isFinished || next.stage() == RestoreStage.REPLICATING)
                && context.commands().allPeersSupport(PeerProtocolVersions.RELEASE_0_7)
            ? run.plan().missing(run.entry(), restore)
            : null;
    var advance =
        new CatalogCommand.AdvanceRestore(
            collection, restore.since(), next, null, Map.of(), missing);
    var following = job.next().filter(_ -> isFinished);
    if (context.commit(
            following.isPresent() ? startCommand(following.get(), source, advance) : advance)
        && isFinished) {
      LOG.info("Restored collection {}", run.plan().collection());
    }
  }

  /** Releases the sources of the restores that have ended without a caller, as after a restart. */
  private void sweep() {
    var unused = new HashSet<>(sources.keySet());
    unused.addAll(snapshots.leftovers());
    unused.removeAll(awaited);
    if (!unused.isEmpty() && context.members().isUpToDate()) {
      unused.removeAll(runningJobs());
      unused.forEach(this::release);
    }
  }

  private Set<UUID> runningJobs() {
    return context.state().busyCollections().stream()
        .flatMap(entry -> entry.runningRestore().stream())
        .map(restore -> restore.job().id())
        .collect(Collectors.toSet());
  }

  private CompletionStage<Void> release(UUID job) {
    return inTurn(
        job,
        () -> {
          Optional.ofNullable(sources.remove(job)).ifPresent(RestoreSource::close);
          snapshots.delete(job);
        });
  }

  private CompletionStage<Void> inTurn(UUID job, Runnable work) {
    return turns.take(job, () -> CompletableFuture.runAsync(work, context.restoreSteps()));
  }
}
