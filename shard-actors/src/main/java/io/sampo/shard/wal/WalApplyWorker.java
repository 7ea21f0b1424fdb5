package io.sampo.shard.wal;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.operation.SchemaOperations;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies logged operations to the engine in WAL order, on shared executors. After an engine
 * failure all later operations fail; they are replayed from the WAL when the engine is reopened.
 *
 * <p>In a shard with tenants, the tasks that directly follow a {@link LongOperation} run between
 * its parts, up to the first one that depends on it.
 */
public final class WalApplyWorker {
  /**
   * Limit on bytes that are in the WAL but not yet applied. Above it, the replica pauses before it
   * writes the next chunk of a large update to the WAL.
   */
  public static final long MAX_BACKLOG_BYTES = 64L << 20;

  /**
   * After applying this many bytes, the worker yields its thread to its tenant's other replicas.
   */
  private static final long YIELD_AFTER_BYTES = 1L << 20;

  /** A flood of small updates leaves a long operation about half of the thread's time. */
  private static final int MAX_OVERTAKING_PER_PART = 16;

  private static final Logger LOG = LoggerFactory.getLogger(WalApplyWorker.class);

  private final ShardEngine engine;
  private final Path folder;
  private final Executor small;
  private final Executor bulk;
  private final Executor builds;
  private final Consumer<StorageFailure> onFailure;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private final Set<Runnable> awaitingRoom = new HashSet<>();
  private final AtomicInteger unapplied = new AtomicInteger();

  /** Completes when the last long operation so far, and those that overtook it, are applied. */
  private volatile CompletableFuture<?> lastLong = CompletableFuture.completedFuture(null);

  private long backlogBytes;
  private boolean running;
  private volatile @Nullable StorageFailure failed;

  private record Task(
      long bytes, Executor executor, Predicate<LongOperation> mayOvertake, Runnable work) {}

  /**
   * Dependencies of the worker other than the engine.
   *
   * @param folder the shard's directory, for log messages
   * @param small runs {@linkplain PendingUpdate#isSmall small} updates, without a thread wakeup
   * @param bulk runs all other work in the turns of the replica's tenant, and also the small
   *     updates that follow a slow one
   * @param own replaces {@code bulk} in a shard with tenants. It has turns of its own, so a small
   *     update waits for no other shard.
   * @param onFailure called on an executor thread when the engine fails
   */
  public record Setup(
      Path folder,
      Executor small,
      Executor bulk,
      Executor own,
      Consumer<StorageFailure> onFailure) {}

  public WalApplyWorker(ShardEngine engine, Setup setup) {
    this.engine = engine;
    this.folder = setup.folder();
    this.small = setup.small();
    this.bulk = work -> (engine.schema().hasTenants() ? setup.own() : setup.bulk()).execute(work);
    this.builds = setup.bulk();
    this.onFailure = setup.onFailure();
  }

  public Path folder() {
    return folder;
  }

  /**
   * Writes a log message for an operation that is skipped because applying it threw an unexpected
   * exception.
   */
  public void logSkipped(OperationLogged taken, RuntimeException bug) {
    LOG.error("{}: operation {} cannot be applied and is skipped", folder, taken.operation(), bug);
  }

  /**
   * Ends the replay, after which a new index no longer has to be complete before the next
   * operation.
   */
  public void begin() {
    engine.buildIndexesOn(builds);
  }

  /** Queues a logged operation for the engine, and completes {@code update} once it is applied. */
  public void apply(OperationLogged taken, PendingUpdate update) {
    unapplied.incrementAndGet();
    boolean isSmall = update.isSmall();
    var operation =
        isSmall || !engine.schema().hasTenants() ? null : LongOperation.of(taken.update());
    if (operation != null) {
      lastLong = update.applied();
    }
    enqueue(
        new Task(
            update.bytes(),
            isSmall ? small : bulk,
            earlier -> earlier.admits(taken.update()),
            () -> applyNow(taken, operation, update)));
  }

  /** Returns true if a task that is queued now would keep updates from overtaking an operation. */
  public boolean hasLongOperation() {
    return !lastLong.isDone();
  }

  /** Like {@link #runAfterPending}, but later operations may be applied first. */
  public void runWhenApplied(Runnable work) {
    var earlier = lastLong;
    enqueue(new Task(0, bulk, _ -> true, () -> earlier.whenComplete((_, _) -> work.run())));
  }

  /**
   * Runs {@code work} after all previously queued operations are applied, and before later ones.
   */
  public void runAfterPending(Runnable work) {
    enqueue(new Task(0, bulk, _ -> false, work));
  }

  /** As {@link #runAfterPending}, for work that evaluates the conditions of these updates. */
  public void resolveAfterPending(
      List<PendingUpdate> updates, Predicate<LongOperation> mayOvertake, Runnable work) {
    enqueue(
        new Task(
            0,
            updates.stream().allMatch(PendingUpdate::isSmall) ? small : bulk,
            mayOvertake,
            work));
  }

  /** Returns the number of operations that are not applied yet. Other tasks do not count. */
  public int backlog() {
    return unapplied.get();
  }

  /**
   * Returns true if the queue of unapplied operations is within its size limit. Otherwise returns
   * false, and runs {@code retry} when the queue has shrunk.
   */
  public synchronized boolean hasRoom(Runnable retry) {
    if (backlogBytes < MAX_BACKLOG_BYTES) {
      return true;
    }
    awaitingRoom.add(retry);
    return false;
  }

  private void applyNow(
      OperationLogged taken, @Nullable LongOperation operation, PendingUpdate update) {
    var broken = failed;
    try {
      applyCounted(taken, operation, broken)
          .ifPresentOrElse(
              rejection -> {
                if (broken == null
                    && !update.await()
                    && !(rejection instanceof Rejection.NotFound)) {
                  LOG.warn(
                      "{}: operation {} was rejected after its acknowledgement (wait=false): {}",
                      folder,
                      taken.operation(),
                      rejection.text());
                }
                update.applied().completeExceptionally(new RejectedException(rejection));
              },
              () -> update.applied().complete(taken.operation()));
    } catch (StorageException e) {
      failed = e.failure();
      update.applied().completeExceptionally(new RejectedException(e.failure().rejection()));
      onFailure.accept(e.failure());
    } catch (RuntimeException bug) {
      logSkipped(taken, bug);
      update.applied().completeExceptionally(bug);
    }
  }

  /** The operation leaves the backlog before its client can learn that it was applied. */
  private Optional<Rejection> applyCounted(
      OperationLogged taken, @Nullable LongOperation operation, @Nullable StorageFailure broken) {
    try {
      if (broken != null) {
        return Optional.of(broken.rejection());
      }
      return operation == null ? applyOnCallingThread(taken) : applyInParts(taken, operation);
    } finally {
      unapplied.decrementAndGet();
    }
  }

  /**
   * Applies the operation on the calling thread, and returns the error if the engine rejects it.
   * The caller must be the engine's only writer.
   */
  private Optional<Rejection> applyOnCallingThread(OperationLogged taken) {
    return contain(() -> engine.apply(taken.operation(), taken.stamp(), migrate(taken)));
  }

  private Optional<Rejection> applyInParts(OperationLogged taken, LongOperation operation) {
    var whole = migrate(taken);
    return contain(() ->
        engine.applyInParts(
            taken.operation(),
            taken.stamp(),
            whole,
            LongOperation.split(whole),
            new Overtaking(operation)));
  }

  private UpdateOperation migrate(OperationLogged taken) {
    return SchemaOperations.migrate(taken.update(), taken.tag().vectorVersion(), engine.schema());
  }

  /** Runs the tasks that overtake a long operation after one of its parts. */
  private final class Overtaking implements Runnable {
    private final LongOperation operation;
    private boolean isBlocked;

    Overtaking(LongOperation operation) {
      this.operation = operation;
    }

    @Override
    public void run() {
      for (int count = 0; count < MAX_OVERTAKING_PER_PART && !isBlocked; count++) {
        var next = peek();
        if (next == null) {
          return;
        }
        isBlocked = !next.mayOvertake().test(operation);
        if (!isBlocked) {
          runFirst();
        }
      }
    }
  }

  private synchronized @Nullable Task peek() {
    return tasks.peekFirst();
  }

  /**
   * Applies an operation of the WAL's replay, and waits for it. A large one runs in its tenant's
   * turns, while the calling actor leaves its place to other replicas. If the collection's backlog
   * is full, the actor keeps its place instead, which limits the operations that are in memory.
   */
  public void replay(OperationLogged taken, UUID collection, WriteBackpressure backlog) {
    if (!PendingUpdate.isSmall(taken.update()) && !backlog.isFull(collection)) {
      ChainedExecutor.vacate();
    }
    if (!ChainedExecutor.hasVacated()) {
      applyOnCallingThread(taken);
      return;
    }
    var applied = CompletableFuture.supplyAsync(() -> applyOnCallingThread(taken), bulk);
    backlog.hold(collection, OperationSizeEstimator.estimateBytes(taken.update()), applied);
    try {
      applied.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /**
   * Runs {@code work} on the calling thread, with read access to all stored points. This includes
   * points that are hidden from searches until they are indexed.
   */
  public <T> T readOnCallingThread(Function<LocalShardReader, T> work) {
    var view = engine.view().stored();
    try (var _ = view.tryEnter()) {
      return contain(() -> work.apply(view));
    }
  }

  /**
   * Converts JVM errors that concern only this shard to exceptions that it can handle. All other
   * errors, especially out-of-memory, propagate and end the process.
   */
  private <T> T contain(Supplier<T> work) {
    try {
      return work.get();
    } catch (InternalError fault) { // the OS could not read a page of a mapped file
      throw new StorageException(
          new StorageFailure.Unavailable(folder, String.valueOf(fault.getMessage())), fault);
    } catch (StackOverflowError | AssertionError bug) {
      throw new IllegalStateException(bug.toString(), bug);
    }
  }

  private void enqueue(Task task) {
    synchronized (this) {
      tasks.addLast(task);
      backlogBytes += task.bytes();
      if (running) {
        return;
      }
      running = true;
    }
    runOn(task.executor());
  }

  private void runOn(Executor executor) {
    executor.execute(() -> run(executor));
  }

  /** Runs the queued tasks, until it is time to yield or one needs the executor for bulk work. */
  private void run(Executor current) {
    long doneBytes = 0;
    while (doneBytes < YIELD_AFTER_BYTES) {
      Task task;
      synchronized (this) {
        task = tasks.peekFirst();
        if (task == null) {
          running = false;
          return;
        }
      }
      WritePool.offerTurn();
      if (!current.equals(bulk)
          && (!current.equals(task.executor()) || ChainedExecutor.hasVacated())) {
        break;
      }
      ChainedExecutor.releaseFollowUp();
      runFirst();
      doneBytes += task.bytes();
    }
    try {
      runOn(bulk);
    } catch (RejectedExecutionException _) {
      LOG.debug("{}: the node is stopping; unapplied operations remain in the WAL", folder);
    }
  }

  private void runFirst() {
    Task task;
    synchronized (this) {
      task = tasks.removeFirst();
    }
    List<Runnable> woken = null;
    try {
      contain(() -> {
        task.work().run();
        return true;
      });
    } catch (RuntimeException bug) {
      LOG.error("{}: a task on the apply queue failed", folder, bug);
    } finally {
      synchronized (this) {
        backlogBytes -= task.bytes();
        if (!awaitingRoom.isEmpty() && backlogBytes < MAX_BACKLOG_BYTES / 2) {
          woken = List.copyOf(awaitingRoom);
          awaitingRoom.clear();
        }
      }
    }
    if (woken != null) {
      woken.forEach(Runnable::run);
    }
  }

  /**
   * Shows the points of all operations so far, even those that are not indexed. Clients may have
   * seen them on the replica from which they were copied.
   */
  public void revealUnindexed() {
    synchronized (this) {
      if (running) {
        tasks.addLast(new Task(0, bulk, _ -> false, engine::revealUnindexed));
      }
    }
    engine.revealUnindexed();
  }
}
