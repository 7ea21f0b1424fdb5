package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreOutcome;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.points.RestoredPointWriter;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.port.EngineFactory;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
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
import java.util.concurrent.Executor;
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
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

  /** How long a caller waits for its turn, and then for the end of its restore. */
  private static final Duration WAIT_TIMEOUT = Duration.ofDays(7);

  /**
   * The services of this peer.
   *
   * @param engines opens a shard of a source for reading
   * @param opensShards false in recovery mode
   * @param steps has a thread for each running restore
   */
  public record Dependencies(
      PeerId self,
      Catalog catalog,
      MetadataCommandClient commands,
      ClusterMembershipView members,
      ReplicaRegistry replicas,
      CollectionsApi collections,
      RestoredPointWriter points,
      ShardIncarnations incarnations,
      EngineFactory engines,
      boolean opensShards,
      Scheduler scheduler,
      Executor steps) {

    boolean commit(CatalogCommand command) {
      return Futures.join(commands.execute(command, COMMIT_TIMEOUT));
    }
  }

  private final Dependencies dependencies;
  private final RestoreClient client;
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
      Dependencies dependencies,
      RestoreClient client,
      StagedSnapshots snapshots,
      Function<RestoreEntry.Job, RestoreSource> reopen) {
    this.dependencies = dependencies;
    this.client = client;
    this.snapshots = snapshots;
    this.reopen = reopen;
  }

  /** Starts serving the calls of restores and forks. */
  public void serve(PeerClient peers, LocalForkReplicas forks) {
    peers.serve(
        RestoreCalls.RUN_STEP,
        step -> runStep(step.collection(), step.since()).thenApply(_ -> true));
    peers.serve(RestoreCalls.FORK, fork -> forks.run(fork.task()));
  }

  /** Accepts steps from now on, and starts deleting the sources that no restore needs. */
  public void start() {
    isStarted = true;
    dependencies.scheduler().repeat(SWEEP_INTERVAL, dependencies.steps(), this::sweep);
  }

  /** Restores all collections of the source, which it closes when the restore ends. Blocks. */
  public void restore(RestoreSource source, Consumer<String> warnings) {
    var id = source.id();
    awaited.add(id);
    sources.put(id, source);
    try {
      requireAvailable(source);
      if (source.plans().isEmpty()) {
        return;
      }
      for (var plan : source.plans()) {
        new RestoredKeys(plan, dependencies.members().known())
            .warnings(dependencies.catalog().state())
            .forEach(warnings.andThen(LOG::warn));
      }
      var job = new RestoreEntry.Job(id, source.origin(), 0, source.plans().size());
      startAndAwait(job, source);
      // A slow peer fails nothing.
      Futures.join(
          dependencies
              .members()
              .awaitCatalog(
                  dependencies.catalog().state().index(), MetadataCommandClient.DEFAULT_TIMEOUT)
              .exceptionally(_ -> null));
      Futures.join(release(id));
    } finally {
      awaited.remove(id);
      // After a start without a response, only current metadata show whether the restore runs.
      if (dependencies.members().isUpToDate() && !runningJobs().contains(id)) {
        var _ = release(id);
      }
    }
  }

  /** Rejects a restore that could only wait, before it changes anything. */
  private void requireAvailable(RestoreSource source) {
    if (!dependencies.opensShards()) {
      throw new RejectedException(
          new Rejection.Precondition("this peer is in recovery mode, and restores nothing"));
    }
    for (var plan : source.plans()) {
      var entry = dependencies.catalog().state().resolve(plan.collection()).orElse(null);
      if (entry == null) {
        continue;
      }
      var readOnly = StandbyRules.readOnly(dependencies.catalog().state(), entry);
      if (readOnly.isPresent()) {
        throw new RejectedException(readOnly.get());
      }
      if (!queues(source) && entry.runningRestore().isPresent()) {
        throw new RejectedException(RestoreRules.unfinished(entry).orElseThrow());
      }
      for (var shard : plan.targets(entry)) {
        if (source.retention().shards().contains(shard)) {
          RestorePreparer.requireKeepable(dependencies, entry, shard);
          continue;
        }
        var inSync =
            dependencies.members().known().stream()
                .filter(peer ->
                    entry.stateAt(peer, shard).filter(IncarnationRules::isInSync).isPresent())
                .toList();
        if (!inSync.isEmpty()
            && inSync.stream()
                .noneMatch(peer -> dependencies.members().allows(PeerUse.WORK, peer))) {
          throw RestoreRun.unavailable(
              shard,
              "its in-sync replicas are down" + IncarnationRules.listenerAdvice(entry, shard));
        }
      }
    }
  }

  /** Snapshots wait for their turn, because tools upload those of a collection's shards at once. */
  private static boolean queues(RestoreSource source) {
    return source.origin() instanceof RestoreEntry.Source.Snapshot;
  }

  private void startAndAwait(RestoreEntry.Job job, RestoreSource source) {
    var outcome =
        new RestoreOutcome(job.id(), source.plans().stream().map(RestorePlan::collection).toList());
    // Listen first: the next restore of the collection may replace the outcome at once.
    var _ = dependencies.catalog().await(outcome, WAIT_TIMEOUT);
    try {
      startInTurn(job, source);
    } catch (RuntimeException e) {
      outcome.cancel();
      throw e;
    }
    outcome.startedBy(dependencies.catalog().state().index());
    Futures.join(dependencies.catalog().await(outcome, WAIT_TIMEOUT));
    outcome.requireSuccess();
  }

  private void startInTurn(RestoreEntry.Job job, RestoreSource source) {
    var name = source.plans().getFirst().collection();
    while (true) {
      var before = dependencies.catalog().state().resolve(name).map(CollectionEntry::restore);
      try {
        dependencies.commit(startCommand(job, source, null));
        return;
      } catch (CompletionException e) {
        var other =
            dependencies
                .catalog()
                .state()
                .resolve(name)
                .map(CollectionEntry::restore)
                .filter(last -> !last.job().id().equals(job.id()));
        boolean lostTurn =
            other.filter(last -> last.stage().isRunning() || !other.equals(before)).isPresent();
        if (!queues(source)
            || !lostTurn
            || !(Futures.cause(e) instanceof RejectedException error)
            || error.rejection().isTransient()) {
          throw e;
        }
      }
      Futures.join(
          dependencies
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
    var plan = source.plans().get(job.position());
    var step =
        job.position() == 0 && source.shardsToValidate() > 0
            ? new RestoreEntry.Step(
                dependencies.self(), RestoreStage.VALIDATING, 0, source.shardsToValidate())
            : new RestoreEntry.Step(
                dependencies.self(), RestoreStage.PREPARING, 0, plan.shards().size());
    var existing = dependencies.catalog().state().resolve(plan.collection());
    if (existing.isPresent() && !job.makesCopy()) {
      return new CatalogCommand.StartRestore(existing.get().uuid(), null, job, step, previous);
    }
    var creation = dependencies.points().creation(plan.collection(), plan.content().config());
    return new CatalogCommand.StartRestore(creation.uuid(), creation, job, step, previous);
  }

  /**
   * Runs the step that began at catalog index {@code since} and commits the next, unless it is
   * over.
   */
  private CompletionStage<Void> runStep(UUID collection, long since) {
    if (!isStarted || !dependencies.opensShards()) {
      return RejectedException.failed(
          new Rejection.ShardUnavailable(
              "peer " + dependencies.self() + " has not opened its shards"));
    }
    return dependencies
        .catalog()
        .await(since, COMMIT_TIMEOUT)
        .thenCompose(_ ->
            current(collection, since)
                .map(restore ->
                    inTurn(
                        restore.job().id(),
                        () -> current(collection, since).ifPresent(now -> run(collection, now))))
                .orElseGet(() -> CompletableFuture.completedStage(null)));
  }

  private Optional<RestoreEntry> current(UUID collection, long since) {
    return dependencies
        .catalog()
        .state()
        .collection(collection)
        .flatMap(CollectionEntry::runningRestore)
        .filter(restore -> restore.since() == since);
  }

  private void run(UUID collection, RestoreEntry restore) {
    if (restore.fork().isEmpty()) {
      runFromSource(collection, restore);
    } else {
      dependencies
          .catalog()
          .state()
          .collection(collection)
          .ifPresent(entry ->
              dependencies.commit(
                  new ForkStepRunner(dependencies.catalog(), client, entry, restore).next()));
    }
  }

  private void runFromSource(UUID collection, RestoreEntry restore) {
    var job = restore.job();
    var source = sources.get(job.id());
    if (source == null) {
      source = reopen.apply(job);
      sources.put(job.id(), source);
    }
    var run =
        new RestoreRun(
            dependencies.catalog(), collection, restore, source, dependencies.scheduler());
    var next = new RestoreStepRunner(dependencies, run).next();
    boolean isFinished = next.stage() == RestoreStage.FINISHED;
    // A peer of 0.6.0 would fill a missing shard without reporting that.
    var missing =
        (isFinished || next.stage() == RestoreStage.REPLICATING)
                && dependencies.commands().allPeersSupport(PeerProtocolVersions.RELEASE_0_7)
            ? run.plan().missing(run.entry(), restore)
            : null;
    var advance =
        new CatalogCommand.AdvanceRestore(
            collection, restore.since(), next, null, Map.of(), missing);
    var following = job.next().filter(_ -> isFinished);
    if (dependencies.commit(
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
    if (!unused.isEmpty() && dependencies.members().isUpToDate()) {
      unused.removeAll(runningJobs());
      unused.forEach(this::release);
    }
  }

  private Set<UUID> runningJobs() {
    return dependencies.catalog().state().busyCollections().stream()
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
    return turns.take(job, () -> CompletableFuture.runAsync(work, dependencies.steps()));
  }
}
