package io.sampo.shard.wal;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies logged operations to the engine in WAL order, on shared executors. After an engine
 * failure all later operations fail; they are replayed from the WAL when the engine is reopened.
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

  private static final Logger LOG = LoggerFactory.getLogger(WalApplyWorker.class);

  private final ShardEngine engine;
  private final Path folder;
  private final JvmErrorTranslator errors;
  private final Executor small;
  private final Executor bulk;
  private final Consumer<StorageFailure> onFailure;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private final Set<Runnable> awaitingRoom = new HashSet<>();
  private final AtomicInteger unapplied = new AtomicInteger();
  private long backlogBytes;
  private boolean running;
  private volatile @Nullable StorageFailure failed;

  private record Task(long bytes, Executor executor, Runnable work) {}

  /**
   * Dependencies of the worker other than the engine.
   *
   * @param folder the shard's directory, for log messages
   * @param small runs {@linkplain PendingUpdate#isSmall small} updates, without a thread wakeup
   * @param bulk runs all other work in the turns of the replica's tenant, and also the small
   *     updates that follow a slow one
   * @param onFailure called on an executor thread when the engine fails
   */
  public record Setup(
      Path folder, Executor small, Executor bulk, Consumer<StorageFailure> onFailure) {}

  public WalApplyWorker(ShardEngine engine, Setup setup) {
    this.engine = engine;
    this.folder = setup.folder();
    this.errors = new JvmErrorTranslator(folder);
    this.small = setup.small();
    this.bulk = setup.bulk();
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

  /** Queues a logged operation for the engine, and completes {@code update} once it is applied. */
  public void apply(OperationLogged taken, PendingUpdate update) {
    unapplied.incrementAndGet();
    enqueue(
        new Task(update.bytes(), update.isSmall() ? small : bulk, () -> applyNow(taken, update)));
  }

  /** Runs {@code work} after all previously queued operations are applied. */
  public void runAfterPending(Runnable work) {
    enqueue(new Task(0, bulk, work));
  }

  /** As {@link #runAfterPending}, for work that evaluates the conditions of these updates. */
  public void resolveAfterPending(List<PendingUpdate> updates, Runnable work) {
    enqueue(new Task(0, updates.stream().allMatch(PendingUpdate::isSmall) ? small : bulk, work));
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

  private void applyNow(OperationLogged taken, PendingUpdate update) {
    var broken = failed;
    try {
      applyCounted(taken, broken)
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
  private Optional<Rejection> applyCounted(OperationLogged taken, @Nullable StorageFailure broken) {
    try {
      return broken == null ? applyOnCallingThread(taken) : Optional.of(broken.rejection());
    } finally {
      unapplied.decrementAndGet();
    }
  }

  /**
   * Applies the operation on the calling thread, and returns the error if the engine rejects it.
   * The caller must be the engine's only writer.
   */
  private Optional<Rejection> applyOnCallingThread(OperationLogged taken) {
    return errors.contain(() ->
        engine.apply(
            taken.operation(),
            taken.stamp(),
            SchemaOperations.migrate(
                taken.update(), taken.tag().vectorVersion(), engine.schema())));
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
    return errors.contain(() -> work.apply(engine.view().stored()));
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
      List<Runnable> woken = null;
      synchronized (this) {
        var next = tasks.peekFirst();
        if (next == null) {
          running = false;
          return;
        }
        task = next;
      }
      WritePool.offerTurn();
      if (!current.equals(bulk)
          && (!current.equals(task.executor()) || ChainedExecutor.hasVacated())) {
        break;
      }
      ChainedExecutor.releaseFollowUp();
      try {
        errors.contain(() -> {
          task.work().run();
          return true;
        });
      } catch (RuntimeException bug) {
        LOG.error("{}: a task on the apply queue failed", folder, bug);
      } finally {
        synchronized (this) {
          tasks.removeFirst();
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
      doneBytes += task.bytes();
    }
    try {
      runOn(bulk);
    } catch (RejectedExecutionException _) {
      LOG.debug("{}: the node is stopping; unapplied operations remain in the WAL", folder);
    }
  }

  /**
   * Shows the points of all operations so far, even those that are not indexed. Clients may have
   * seen them on the replica from which they were copied.
   */
  public void revealUnindexed() {
    synchronized (this) {
      if (running) {
        tasks.addLast(new Task(0, bulk, engine::revealUnindexed));
      }
    }
    engine.revealUnindexed();
  }
}
