package io.sampo.shard.actor;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.Residency;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.SchemaSource;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a local replica that outlives restarts of its actor and engine: the update queue, the
 * last published state, and references to the current actor and engine. A closed replica has
 * neither of these; see {@link ResidentEngine}.
 */
final class LocalReplica implements ReplicaHandle {
  private static final Rejection CLOSED =
      new Rejection.ShardUnavailable("the shard is not open, or is being closed");

  /** Timeout of a request to the actor; long enough for a slow disk. */
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(30);

  /** How long another replica's update waits for this peer to learn of its vectors. */
  static final Duration SCHEMA_TIMEOUT = Duration.ofSeconds(5);

  private final ReplicaId id;
  private final WalDeltaReader history;
  private final Executor reads;
  private final Dependencies dependencies;
  private final UpdateQueue queue = new UpdateQueue();
  private final CompletableFuture<Void> active = new CompletableFuture<>();
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();

  /** Callbacks that fail the pending requests to the actor, one per request. */
  private final Set<Runnable> rejections = ConcurrentHashMap.newKeySet();

  private final ResidentEngine files;
  private volatile boolean actorEnded;
  private volatile boolean served;

  private volatile ReplicaState state = ReplicaState.INITIALIZING;
  private volatile @Nullable Consumer<ShardReplica.Command> actor;
  private volatile boolean closed;
  private volatile boolean confirmed;
  private volatile boolean paused;
  private volatile ReplicaFsmState logged = ReplicaFsmState.NEW;
  private final AtomicInteger epoch = new AtomicInteger();
  private final AtomicBoolean isClockShifted = new AtomicBoolean();
  private int lastClock;

  /** True if the next actor may continue with the last clock id, because no write was in flight. */
  private volatile boolean keepsClock;

  /** The {@link SettingsHash} that the closed replica must have. */
  private volatile long wantedSettings;

  /** The version vector when the replica last closed. */
  private volatile @Nullable VersionVector closedAt;

  /**
   * Callbacks and services that the node provides to a replica.
   *
   * @param onLacking called when the replica fails to append a write to its WAL, and so may be
   *     behind other replicas
   * @param readable checked on every read; the replica rejects the read if this returns false
   * @param expiry returns the current cutoff, or empty if points do not expire
   * @param clientView wraps the view that serves clients
   */
  record Dependencies(
      Consumer<ReplicaId> onOpened,
      Consumer<ReplicaId> onLacking,
      Consumer<ReplicaId> onLogged,
      Runnable onUsed,
      Predicate<ReplicaId> readable,
      Function<ReplicaId, Optional<ExpiryCutoff>> expiry,
      SchemaSource schemas,
      Scheduler scheduler,
      WriteBackpressure backlog,
      Supplier<ReplicaHost> host,
      BiFunction<ReplicaId, LocalShardReader, LocalShardReader> clientView) {}

  LocalReplica(
      ReplicaId id,
      ShardEngine engine,
      WalDeltaReader history,
      Executor reads,
      WalApplyWorker.Setup applying,
      Dependencies dependencies) {
    this(id, null, history, reads, dependencies);
    files.install(engine, applying);
    files.publish();
  }

  private LocalReplica(
      ReplicaId id,
      @Nullable ReplicaSummary summary,
      WalDeltaReader history,
      Executor reads,
      Dependencies dependencies) {
    this.dependencies = dependencies;
    this.id = id;
    this.history = history;
    this.reads = reads;
    var gate = new ResidencyGate(summary, () -> dependencies.host().get().open(id));
    this.files = new ResidentEngine(gate, dependencies.scheduler());
  }

  /** Creates a replica that was closed when this peer stopped. */
  static LocalReplica closed(
      ReplicaId id,
      ReplicaSummary summary,
      WalDeltaReader history,
      Executor reads,
      Dependencies dependencies) {
    var replica = new LocalReplica(id, summary, history, reads, dependencies);
    replica.served = true;
    replica.arrived.complete(null);
    replica.rememberOnly(summary);
    return replica;
  }

  ReplicaId id() {
    return id;
  }

  ResidentEngine files() {
    return files;
  }

  ShardEngine engine() {
    return files.engine();
  }

  WalApplyWorker worker() {
    return files.worker();
  }

  UpdateQueue queue() {
    return queue;
  }

  WriteBackpressure backlog() {
    return dependencies.backlog();
  }

  /** Completes when the replica is Active for the first time. */
  CompletionStage<Void> active() {
    return active.minimalCompletionStage();
  }

  /**
   * Opens the replica for requests after WAL replay.
   *
   * @param self sends a command to the replica's actor
   */
  void started(ReplicaFsmState replica, Consumer<ShardReplica.Command> self) {
    // A closed replica's state is newer than its WAL's, and its listeners know it already.
    boolean isWaking = !isResident();
    if (!isWaking && replica.state() != ReplicaState.INITIALIZING) {
      arrived.complete(null);
    }
    files.publish();
    actor = self;
    actorEnded = false;
    paused = false;
    served = true;
    logged(replica);
    if (!isWaking) {
      become(replica.state());
    }
    queue.setSuspended(false);
    files.gate().open();
    dependencies.host().get().started(id);
    if (!isWaking) {
      dependencies.onOpened().accept(id);
    }
  }

  /** Flushes the replica and summarizes it, with the configuration that its engine has. */
  CompletionStage<ResidentEngine.Closable> prepareToClose(CollectionConfig config) {
    long used = files.usedNanos();
    long settings = SettingsHash.of(config);
    wantedSettings = settings;
    return this.<ReplicaFsmState>ask(ShardReplica.Command.Flush::new)
        .thenApplyAsync(
            flushed -> files.summarize(flushed, dependencies.expiry().apply(id), settings, used),
            reads);
  }

  /**
   * Closes the replica for requests, unless it has been used since it was prepared. If this returns
   * true, the caller must stop the actor, unload the engine and call {@link #unloaded}.
   */
  boolean tryClose(ResidentEngine.Closable prepared) {
    return files.tryClose(
        prepared,
        () -> {
          if (logged.lastOperation() != prepared.summary().lastOperation()) {
            return false;
          }
          queue.setSuspended(true);
          actor = null;
          keepsClock = true;
          return true;
        });
  }

  /** Drops all that the open replica held. */
  void unloaded() {
    files.drop();
    rememberOnly(Objects.requireNonNull(files.gate().summary()));
  }

  private void rememberOnly(ReplicaSummary summary) {
    var position = summary.position();
    closedAt = position.versionVector();
    logged =
        new ReplicaFsmState(
            state,
            position.versionVector(),
            position.latestHlt(),
            summary.lastOperation(),
            VersionToWalOffsetIndex.NONE);
  }

  @Override
  public boolean isResident() {
    return residency().isOpen();
  }

  Residency residency() {
    return files.gate().residency();
  }

  @Override
  public boolean isUnchangedSinceClosing() {
    return versionVector().equals(closedAt);
  }

  @Override
  public <T> CompletionStage<T> whileOpen(Supplier<CompletionStage<T>> work) {
    return files.whileOpen(null, work);
  }

  /** Publishes the replica's state after events were appended to the WAL. */
  void logged(ReplicaFsmState state) {
    logged = state;
    dependencies.onLogged().accept(id);
  }

  /** Holds back updates while the replica's files are replaced and its actor restarts. */
  void pause() {
    paused = true;
  }

  /** Called when the actor has stopped. Fails the requests left in its mailbox. */
  void ended() {
    actorEnded = true;
    rejections.forEach(Runnable::run);
  }

  /**
   * Reports that a write could not be appended to this replica's WAL. Other replicas may have
   * accepted the write, so this replica may be behind.
   */
  void reportMissedWrite() {
    dependencies.onLacking().accept(id);
  }

  /** Returns true if the WAL has been replayed at least once, so that there is data to read. */
  boolean hasServed() {
    return actor != null;
  }

  void become(ReplicaState now) {
    if (!now.mayLeadWrites()) {
      epoch.incrementAndGet();
    }
    state = now;
    arrive();
    if (now.isActive()) {
      active.complete(null);
    }
  }

  /** Publishes a closed replica's assignment. Its state reaches the WAL when it opens. */
  void follow(LocalReplicaAssignment assignment) {
    wantedSettings = SettingsHash.of(assignment.config());
    if (assignment.alone()) {
      markCaughtUp();
    }
    if (assignment.state() != state) {
      become(assignment.state());
    }
  }

  Optional<ShardSchema> wantedSchema() {
    return dependencies.schemas().of(id.collection());
  }

  @Override
  public boolean isOutdated() {
    return files.describe(
        engine -> differs(engine.schema()),
        summary -> summary.settings() != wantedSettings || differs(summary.schema()));
  }

  private boolean differs(ShardSchema applied) {
    return wantedSchema().filter(wanted -> !wanted.isMetBy(applied)).isPresent();
  }

  private void arrive() {
    if (state != ReplicaState.INITIALIZING && (confirmed || !state.servesReads())) {
      arrived.complete(null);
    }
  }

  @Override
  public CompletionStage<Void> arrival() {
    return !served ? CompletableFuture.completedStage(null) : arrived.minimalCompletionStage();
  }

  /**
   * Returns a new clock id, higher than the previous one. Like a Kafka producer epoch, the id
   * identifies the writes of one run of the replica's actor. A replica that closed while idle keeps
   * its id, or each opening would grow the version vector.
   */
  int nextClock(int atLeast) {
    if (!keepsClock) {
      lastClock = Math.max(lastClock + 1, atLeast);
    }
    keepsClock = false;
    return lastClock;
  }

  /** Remembers across reopenings whether the replica's clock runs ahead of the wall clock. */
  boolean getAndSetClockShifted(boolean isShifted) {
    return isClockShifted.getAndSet(isShifted);
  }

  /** Applies changed collection settings to the engine. */
  void configure(CollectionConfig config) {
    engine().configure(config);
  }

  /** Rejects further updates and fails the queued ones. */
  void close(Rejection why) {
    closed = true;
    queue.failAll(why);
    files.gate().fail(why);
    arrived.complete(null);
    active.completeExceptionally(new RejectedException(why));
  }

  @Override
  public ReplicaState state() {
    return state;
  }

  @Override
  public Optional<LocalShardReader> view() {
    dependencies.onUsed().run();
    files.touch();
    return !closed && confirmed && state.servesReads() && dependencies.readable().test(id)
        ? Optional.of(dependencies.clientView().apply(id, hideExpired(data())))
        : Optional.empty();
  }

  @Override
  public void ifResident(Consumer<LocalShardReader> work) {
    if (isOpen()) {
      files.ifOpen(view -> work.accept(hideExpired(view)));
    }
  }

  @Override
  public LocalShardReader data() {
    return files.reader();
  }

  @Override
  public LocalShardReader hideExpired(LocalShardReader view) {
    return dependencies.expiry().apply(id).map(view::withoutExpired).orElse(view);
  }

  @Override
  public boolean isOpen() {
    return !closed && !paused && served;
  }

  @Override
  public boolean isCaughtUp() {
    return confirmed;
  }

  @Override
  public boolean leads() {
    return !closed && confirmed && served && state.mayLeadWrites();
  }

  @Override
  public int leadershipEpoch() {
    return epoch.get();
  }

  @Override
  public ReplicatedWriteFutures submit(ReplicaWriteRequest draft, boolean await, WriteTerms terms) {
    dependencies.onUsed().run();
    var update = PendingUpdate.of(draft, await, terms);
    boolean isCopy = draft instanceof ReplicaWriteRequest.Copied;
    if (isCopy && backlog().isExhausted()) {
      update.fail(new Rejection.Overloaded("unapplied writes take the whole memory budget"));
    } else {
      backlog().hold(id.collection(), update.heapBytes(), update.applied());
      files.touch();
      var gate = files.gate();
      var _ = gate.acquire(); // the queue keeps the order of the updates until the replica is open
      update.applied().whenComplete((_, _) -> gate.release());
      offer(update);
      limitWaitForSchema(update);
    }
    var submission = update.submission();
    if (!isCopy) {
      return submission;
    }
    var here = submission.here();
    return new ReplicatedWriteFutures(
        new WriteCompletionFutures(
            backlog().acknowledge(id.collection(), here.logged()), here.applied()),
        submission.copies(),
        submission.effect());
  }

  /** Fails an update whose vectors this peer's catalog lacks for too long. */
  private void limitWaitForSchema(PendingUpdate update) {
    long version = update.terms().tag().vectorVersion();
    if (version == 0
        || version <= files.describe(ShardEngine::schema, ReplicaSummary::schema).version()) {
      return;
    }
    dependencies
        .scheduler()
        .pause(SCHEMA_TIMEOUT)
        .thenRun(
            () -> {
              if (queue.removeIfEarly(update)) {
                reportMissedWrite();
                update.fail(
                    new Rejection.ShardUnavailable(
                        "this peer lacks a change of the collection's vectors"));
                drain();
              }
            });
  }

  /** Makes the actor compare its schema with the catalog's, and take the queued updates. */
  void drain() {
    var live = actor;
    if (live != null) {
      live.accept(new ShardReplica.Command.Drain());
    }
  }

  private void offer(PendingUpdate update) {
    if (closed) {
      update.fail(CLOSED);
      return;
    }
    boolean isFirst = queue.offer(update);
    if (closed) {
      queue.failAll(CLOSED); // closed concurrently
    } else if (isFirst) {
      drain();
    }
  }

  @Override
  public List<Receipt> receipts(RequestId request) {
    if (!isResident()) {
      throw new IllegalStateException("a closed replica has no receipts in memory");
    }
    return logged.receipts().of(request);
  }

  @Override
  public int pendingUpdates() {
    return queue.size() + files.backlog();
  }

  @Override
  public ShardInfo info() {
    return files.describe(ShardEngine::info, ReplicaSummary::info);
  }

  @Override
  public ShardStatusAndSize summary() {
    return files.describe(ShardEngine::summary, ReplicaSummary::size);
  }

  @Override
  public Map<JsonPath, String> failedIndexes() {
    return files.describe(ShardEngine::failedIndexes, _ -> Map.of());
  }

  @Override
  public ShardStats stats() {
    return files.stats();
  }

  @Override
  public List<ShardComponentMemoryUsage> memoryUsage() {
    return files.describe(ShardEngine::memoryUsage, ReplicaSummary::memoryUsage);
  }

  @Override
  public OptionalLong earliestDatetimeMicros() {
    var summary = files.gate().summary();
    return summary == null || summary.earliestDatetimeMicros() == Long.MAX_VALUE
        ? OptionalLong.empty()
        : OptionalLong.of(summary.earliestDatetimeMicros());
  }

  @Override
  public long searchedBytes() {
    return files.searchedBytes();
  }

  @Override
  public long lastOperation() {
    return logged.lastOperation();
  }

  @Override
  public VersionVector versionVector() {
    return logged.versionVector();
  }

  @Override
  public VersionToWalOffsetIndex checkpoints() {
    return logged.coverage();
  }

  @Override
  public CompletionStage<ReplicaFsmState> replica() {
    return whileOpen(() -> ask(ShardReplica.Command.GetState::new));
  }

  @Override
  public CompletionStage<ReplicaPosition> position() {
    return files.describe(
        _ -> ReplicaHandle.super.position(), summary -> respondClosed(summary.position()));
  }

  /** Responds for a closed replica, unless it has been taken out of service. */
  private <T> CompletionStage<T> respondClosed(T response) {
    return closed
        ? CompletableFuture.failedFuture(new RejectedException(CLOSED))
        : CompletableFuture.completedFuture(response);
  }

  @Override
  public CompletionStage<WalDelta> missing(VersionVector known, long maxBytes) {
    var summary = files.gate().summary();
    if (summary != null && known.covers(summary.position().versionVector())) {
      return respondClosed(new WalDelta.Operations(List.of(), false));
    }
    return replica()
        .thenApplyAsync(now -> history.missing(id.persistenceId(), now, known, maxBytes), reads);
  }

  @Override
  public CompletionStage<WalDelta> loggedAfter(long operation, long maxBytes) {
    return replica()
        .thenApplyAsync(
            now -> history.loggedAfter(id.persistenceId(), now, operation, maxBytes), reads);
  }

  @Override
  public CompletionStage<Void> settled() {
    return files.describe(
        _ -> whileOpen(() -> replica().thenCompose(_ -> applied())),
        summary -> respondClosed(summary).thenAccept(_ -> {}));
  }

  private CompletionStage<Void> applied() {
    var done = new CompletableFuture<Void>();
    worker().runAfterPending(() -> done.complete(null));
    return done;
  }

  @Override
  public CompletionStage<ShardSnapshotFiles> freeze(Path folder) {
    if (isResident() || closed) {
      return freezeOpen(folder);
    }
    return dependencies
        .host()
        .get()
        .freezeClosed(id, folder)
        .thenCompose(
            linked ->
                linked
                    .<CompletionStage<ShardSnapshotFiles>>map(CompletableFuture::completedFuture)
                    .orElseGet(() -> freezeOpen(folder)));
  }

  private CompletionStage<ShardSnapshotFiles> freezeOpen(Path folder) {
    return whileOpen(
        () ->
            this.<CompletionStage<ShardSnapshotFiles>>ask(
                    frozen -> new ShardReplica.Command.Freeze(folder, frozen))
                .thenCompose(frozen -> frozen));
  }

  @Override
  public CompletionStage<Void> vacuum() {
    return whileOpen(() -> settled().thenComposeAsync(_ -> engine().vacuum(), reads));
  }

  @Override
  public CompletionStage<Void> adopt(VersionVector versionVector, long latestHlt) {
    return whileOpen(
        () -> ask(done -> new ShardReplica.Command.Adopt(versionVector, latestHlt, done)));
  }

  private <T> CompletionStage<T> ask(Function<CompletableFuture<T>, ShardReplica.Command> command) {
    var response = new CompletableFuture<T>();
    Runnable reject = () -> response.completeExceptionally(new RejectedException(CLOSED));
    rejections.add(reject);
    response.whenComplete((_, _) -> rejections.remove(reject));
    var live = actor;
    if (closed || paused || actorEnded || live == null) {
      reject.run();
    } else {
      live.accept(command.apply(response));
    }
    return dependencies.scheduler().within(ASK_TIMEOUT, response);
  }

  @Override
  public void markCaughtUp() {
    confirmed = true;
    arrive();
  }

  @Override
  public boolean markCaughtUp(int leadershipEpoch) {
    if (!confirmed) {
      files.revealUnindexed();
    }
    synchronized (epoch) {
      if (epoch.get() != leadershipEpoch) {
        return false;
      }
      confirmed = true;
    }
    arrive();
    return true;
  }

  @Override
  public void markStale() {
    synchronized (epoch) {
      epoch.incrementAndGet();
      confirmed = false;
    }
  }
}
