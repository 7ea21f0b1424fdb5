package io.sampo.shard.actor;

import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of a local replica that outlives restarts of its actor and engine: the update queue, the
 * last published state, and references to the current actor and engine.
 */
final class LocalReplica implements ReplicaHandle {
  private static final Rejection CLOSED =
      new Rejection.ShardUnavailable("the shard is not open, or is being closed");

  /** Timeout of a request to the actor; long enough for a slow disk. */
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(30);

  private final ReplicaId id;
  private final WalDeltaReader history;
  private final Executor reads;
  private final Dependencies dependencies;
  private final UpdateQueue queue = new UpdateQueue();
  private final CompletableFuture<Void> active = new CompletableFuture<>();
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();

  /** Callbacks that fail the pending requests to the actor, one per request. */
  private final Set<Runnable> rejections = ConcurrentHashMap.newKeySet();

  private volatile ShardEngine engine;

  /** The engine that serves reads. A reopened engine replaces it only after the WAL is replayed. */
  private volatile ShardEngine readEngine;

  private volatile boolean actorEnded;
  private volatile WalApplyWorker worker;
  private volatile ReplicaState state = ReplicaState.INITIALIZING;
  private volatile @Nullable Consumer<ShardReplica.Command> actor;
  private volatile boolean closed;
  private volatile boolean confirmed;
  private volatile boolean paused;
  private volatile ReplicaFsmState logged = ReplicaFsmState.NEW;
  private final AtomicInteger epoch = new AtomicInteger();
  private int lastClock;

  /**
   * Callbacks and services that the node provides to a replica.
   *
   * @param onLacking called when the replica fails to append a write to its WAL, and so may be
   *     behind other replicas
   * @param readable checked on every read; the replica rejects the read if this returns false
   * @param expiry returns the current cutoff, or empty if points do not expire
   */
  record Dependencies(
      Consumer<ReplicaId> onOpened,
      Consumer<ReplicaId> onLacking,
      Runnable onUsed,
      Predicate<ReplicaId> readable,
      Function<ReplicaId, Optional<ExpiryCutoff>> expiry,
      Scheduler scheduler,
      WriteBackpressure backlog) {}

  LocalReplica(
      ReplicaId id,
      ShardEngine engine,
      WalDeltaReader history,
      Executor reads,
      WalApplyWorker.Setup applying,
      Dependencies dependencies) {
    this.dependencies = dependencies;
    this.id = id;
    this.history = history;
    this.reads = reads;
    this.engine = engine;
    this.readEngine = engine;
    this.worker = new WalApplyWorker(engine, applying);
  }

  ReplicaId id() {
    return id;
  }

  ShardEngine engine() {
    return engine;
  }

  WalApplyWorker worker() {
    return worker;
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
    if (replica.state() != ReplicaState.INITIALIZING) {
      arrived.complete(null);
    }
    readEngine = engine;
    actor = self;
    actorEnded = false;
    paused = false;
    logged(replica);
    become(replica.state());
    dependencies.onOpened().accept(id);
  }

  /** Publishes the replica's state after events were appended to the WAL. */
  void logged(ReplicaFsmState state) {
    logged = state;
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

  private void arrive() {
    if (state != ReplicaState.INITIALIZING && (confirmed || !state.servesReads())) {
      arrived.complete(null);
    }
  }

  @Override
  public CompletionStage<Void> arrival() {
    return actor == null
        ? CompletableFuture.completedStage(null)
        : arrived.minimalCompletionStage();
  }

  /**
   * Returns a new clock id, higher than the previous one. Like a Kafka producer epoch, the id
   * identifies the writes of one run of the replica's actor.
   */
  int nextClock(int atLeast) {
    lastClock = Math.max(lastClock + 1, atLeast);
    return lastClock;
  }

  /** Applies changed collection settings to the engine. */
  void configure(CollectionConfig config) {
    engine.configure(config);
  }

  /** Installs the engine that was reopened after a failure. */
  void reopened(ShardEngine fresh, WalApplyWorker.Setup applying) {
    engine = fresh;
    worker = new WalApplyWorker(fresh, applying);
  }

  /** Rejects further updates and fails the queued ones. */
  void close(Rejection why) {
    closed = true;
    queue.failAll(why);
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
    return !closed && confirmed && state.servesReads() && dependencies.readable().test(id)
        ? Optional.of(hideExpired(readEngine.view()))
        : Optional.empty();
  }

  @Override
  public LocalShardReader data() {
    return readEngine.view();
  }

  @Override
  public LocalShardReader hideExpired(LocalShardReader view) {
    return dependencies.expiry().apply(id).map(view::withoutExpired).orElse(view);
  }

  @Override
  public boolean isOpen() {
    return !closed && !paused && actor != null;
  }

  @Override
  public boolean isCaughtUp() {
    return confirmed;
  }

  @Override
  public boolean leads() {
    return !closed && confirmed && actor != null && state.mayLeadWrites();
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
      offer(update);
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

  private void offer(PendingUpdate update) {
    if (closed) {
      update.fail(CLOSED);
      return;
    }
    boolean isFirst = queue.offer(update);
    var live = actor;
    if (closed) {
      queue.failAll(CLOSED); // closed concurrently
    } else if (isFirst && live != null) {
      live.accept(new ShardReplica.Command.Drain());
    }
  }

  @Override
  public List<Receipt> receipts(RequestId request) {
    return logged.receipts().of(request);
  }

  @Override
  public int pendingUpdates() {
    return queue.size() + worker.backlog();
  }

  @Override
  public ShardInfo info() {
    return engine.info();
  }

  @Override
  public ShardStatusAndSize summary() {
    return engine.summary();
  }

  @Override
  public Map<JsonPath, String> failedIndexes() {
    return engine.failedIndexes();
  }

  @Override
  public ShardStats stats() {
    return engine.stats();
  }

  @Override
  public long searchedBytes() {
    return engine.searchedBytes();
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
  public CompletionStage<ReplicaFsmState> replica() {
    return ask(ShardReplica.Command.GetState::new);
  }

  @Override
  public CompletionStage<WalDelta> missing(VersionVector known, long maxBytes) {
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
    return replica()
        .thenCompose(
            _ -> {
              var done = new CompletableFuture<Void>();
              worker.runAfterPending(() -> done.complete(null));
              return done;
            });
  }

  @Override
  public CompletionStage<ShardSnapshotFiles> freeze(Path folder) {
    return this.<CompletionStage<ShardSnapshotFiles>>ask(
            frozen -> new ShardReplica.Command.Freeze(folder, frozen))
        .thenCompose(frozen -> frozen);
  }

  @Override
  public CompletionStage<Void> adopt(VersionVector versionVector, long latestHlt) {
    return ask(done -> new ShardReplica.Command.Adopt(versionVector, latestHlt, done));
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
