package io.sampo.storage.journal;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The WAL shared by a node's replicas: an append-only log, its index and the commit loop. The
 * loop's steps are chained tasks, so a lone request is committed on the thread that submits it.
 * Independent of actors; {@link ReplicaJournal} adapts it to Pekko Persistence. Thread-safe.
 */
final class Journal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  /**
   * The events that one commit truncates. Each takes about 6 microseconds in the index, while all
   * writes wait, and a flush may cover tens of thousands.
   */
  static final int DELETION_STEP = 512;

  private final WalSegmentStore files;
  private final WalWriter log;
  private final WalIndexHolder indexes;
  private final BlockingQueue<CommitRequest> queue;
  private final WalGroupCommitLoop loop;
  private final LongSupplier nanoTime;
  private final WalOwner owner;
  private final ChainedExecutor steps = new ChainedExecutor("replica-log-commit", 1);

  /** The segments whose damage has been reported. */
  private final Set<Integer> damaged = ConcurrentHashMap.newKeySet();

  /** The latest truncation of each replica that still has steps to go. */
  private final Map<String, CompletableFuture<Void>> deletions = new ConcurrentHashMap<>();

  /** True while a step is due or running, and for good after the last one. */
  private final AtomicBoolean scheduled = new AtomicBoolean();

  // Only steps use the timer.
  private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(true);
  private long timerNanos;

  private Journal(
      WalSegmentStore files,
      JournalSettings settings,
      JournalListener listener,
      LongSupplier nanoTime,
      WalWriter log,
      LogIndex index,
      HistoryHolds holds,
      WalOwner owner) {
    this.files = files;
    this.log = log;
    this.owner = owner;
    this.indexes = new WalIndexHolder(files, settings, index, this::awaitCommit);
    this.queue = new ArrayBlockingQueue<>(settings.queueLength());
    this.nanoTime = nanoTime;
    loop =
        new WalGroupCommitLoop(
            queue, files, settings, listener, nanoTime, log, indexes, holds, this::report);
  }

  /** Locks and recovers the WAL in the configured directory. Blocking. */
  static Journal open(
      JournalSettings settings,
      JournalListener listener,
      LongSupplier nanoTime,
      HistoryHolds holds,
      WalOwner owner) {
    var files = DiskWalSegmentStore.open(settings.folder());
    try {
      return open(files, settings, listener, nanoTime, holds, owner);
    } catch (RuntimeException e) {
      try {
        files.close();
      } catch (IOException suppressed) {
        e.addSuppressed(suppressed);
      }
      throw e;
    }
  }

  /**
   * Opens a WAL on the given files, which are closed with the journal.
   *
   * @param nanoTime a monotonic clock
   * @throws StorageException if the log is in use, has an unknown format or cannot be written
   */
  static Journal open(
      WalSegmentStore files,
      JournalSettings settings,
      JournalListener listener,
      LongSupplier nanoTime,
      HistoryHolds holds,
      WalOwner owner) {
    try {
      files.deleteDraft();
      LocalizedNameMigration.run(settings.folder(), files);
      var recovered = WalRecovery.atStart(files, settings, owner);
      try {
        var end = recovered.end();
        var log = new WalWriter(files, settings, listener, nanoTime, end.indexed());
        recovered.index().apply(List.of(), end, true);
        var journal =
            new Journal(files, settings, listener, nanoTime, log, recovered.index(), holds, owner);
        listener.historyRetained(recovered.index().space().historyBytes());
        recovered.holes().forEach(journal::report);
        journal.wake();
        return journal;
      } catch (IOException | RuntimeException e) {
        recovered.index().release();
        throw e;
      }
    } catch (IOException e) {
      throw StorageException.of(settings.folder(), e);
    }
  }

  /**
   * Appends batches of one replica's events, each batch atomically. Blocks while the queue is full.
   *
   * @return the error, if any, of each atomic write; completes once they are as durable as
   *     configured
   */
  CompletableFuture<List<Optional<Exception>>> append(
      List<List<WalSerializableEvent>> atomicWrites) {
    if (atomicWrites.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    var response = new CompletableFuture<List<Optional<Exception>>>();
    submit(new CommitRequest.Append(atomicWrites, response));
    return response;
  }

  /**
   * Truncates one replica's WAL events up to a sequence number, without resetting its numbering.
   * The events stay readable for catch-up while space allows, unless {@code upTo} is {@link
   * Long#MAX_VALUE} and nothing holds them. They are then {@linkplain WalEraser erased} too.
   */
  CompletableFuture<Void> deleteTo(String persistenceId, long upTo) {
    long firstStep = firstLive(persistenceId) - 1 + DELETION_STEP;
    if (upTo == Long.MAX_VALUE || firstStep >= Math.min(upTo, lastLogged(persistenceId))) {
      return deleteAtOnce(persistenceId, upTo);
    }
    var done = deleteInSteps(persistenceId, firstStep, upTo);
    deletions.put(persistenceId, done);
    return done.whenComplete((_, _) -> deletions.remove(persistenceId, done));
  }

  /** A step is submitted from a thread of its own, since that waits while the queue is full. */
  private CompletableFuture<Void> deleteInSteps(String persistenceId, long step, long upTo) {
    return step >= Math.min(upTo, lastLogged(persistenceId))
        ? deleteAtOnce(persistenceId, upTo)
        : deleteAtOnce(persistenceId, step)
            .thenComposeAsync(
                _ -> deleteInSteps(persistenceId, step + DELETION_STEP, upTo),
                Thread::startVirtualThread);
  }

  private CompletableFuture<Void> deleteAtOnce(String persistenceId, long upTo) {
    var response = new CompletableFuture<Void>();
    submit(new CommitRequest.Delete(persistenceId, upTo, response));
    return response;
  }

  /**
   * Returns the highest sequence number ever logged, or 0, after all earlier requests complete. A
   * replay begins with this call, and so never runs beside a truncation of its replica.
   */
  CompletableFuture<Long> highest(String persistenceId) {
    var response = new CompletableFuture<Long>();
    var request = new CommitRequest.Highest(persistenceId, response);
    var deletion = deletions.get(persistenceId);
    if (deletion == null) {
      submit(request);
    } else {
      deletion.whenCompleteAsync((_, _) -> submit(request), Thread::startVirtualThread);
    }
    return response;
  }

  /** Passes up to {@code max} undeleted events of an inclusive sequence range to the sink. */
  void replay(String persistenceId, long from, long to, long max, ReplayEventSink sink) {
    eventsOf(persistenceId).replay(from, to, max, sink);
  }

  /** Passes the events {@code from..to} to the sink, including deleted ones still in the WAL. */
  WalHistoryReadResult history(
      String persistenceId, long from, long to, WalEventReader.HistorySink sink) {
    return eventsOf(persistenceId).history(from, to, sink);
  }

  /** Returns the highest sequence number that has been logged so far, or 0. Does not wait. */
  long lastLogged(String persistenceId) {
    return indexes.current().highest(persistenceId);
  }

  /** Returns the persistence ids that have live or retained events. */
  List<String> retainedIds() {
    return indexes.current().states().entrySet().stream()
        .filter(state -> state.getValue().keptFrom <= state.getValue().highest)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the lowest sequence number from which the WAL holds this replica's events gap-free. */
  long firstRetained(String persistenceId) {
    return indexes.current().firstRetained(persistenceId);
  }

  /** Returns the lowest sequence number that this replica has not truncated. */
  long firstLive(String persistenceId) {
    var state = indexes.current().state(persistenceId);
    return state == null ? 1 : state.deletedTo + 1;
  }

  /** Starts removing the history from before a time, unless readers of changes need it. */
  void expireHistory(long beforeMillis) {
    loop.expireHistory(beforeMillis);
    wake();
    ChainedExecutor.releaseFollowUp();
  }

  /** Verifies the index and the segments. The index comes first, since it must name the losses. */
  void scrub(ScrubCursor cursor) throws IOException {
    try {
      indexes.current().verify();
    } catch (StorageException _) {
      awaitCommit();
    }
    new WalScrub(files, log, this::report, cursor).run();
  }

  private WalEventReader eventsOf(String persistenceId) {
    return new WalEventReader(indexes, files, this::report, persistenceId);
  }

  /** Acts once on the damage of a segment. It never blocks, so the commit loop may call it too. */
  private void report(WalHole hole) {
    if (!damaged.add(hole.segment())) {
      return;
    }
    LOG.error(
        "{}. Check the disk. Only a replica that must replay an acknowledged write from there is set aside",
        hole.failure(files).describe());
    owner.onDamage(hole.failure(files));
    var retired = new CompletableFuture<Void>();
    retired.exceptionally(_ -> {
      damaged.remove(hole.segment()); // the next finding tries again
      return null;
    });
    if (!queue.offer(new CommitRequest.Retire(hole.segment(), retired))) {
      retired.cancel(false);
    }
    wake();
    ChainedExecutor.releaseFollowUp();
  }

  /** Waits for a commit, which restores the index if it has failed. */
  private void awaitCommit() {
    var done = highest("");
    ChainedExecutor.releaseFollowUp();
    done.exceptionally(_ -> 0L).join();
  }

  private void submit(CommitRequest request) {
    try {
      if (!queue.offer(request)) {
        ChainedExecutor.releaseFollowUp();
        queue.put(request);
      }
      wake();
      if (steps.isShutdown()) {
        rejectWaiting();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      request.response().completeExceptionally(e);
    }
  }

  private void wake() {
    if (scheduled.compareAndSet(false, true)) {
      steps.execute(this::step);
    }
  }

  private void step() {
    boolean goesOn = false;
    try {
      goesOn = loop.step();
    } finally {
      if (goesOn) {
        scheduleNextStep();
      } else {
        end();
      }
    }
  }

  /** Clears the flag first, so that no request or timer is missed. Steps still cannot overlap. */
  private void scheduleNextStep() {
    scheduled.set(false);
    long nowNanos = nanoTime.getAsLong(); // read first, or a late timer could seem early enough
    long pauseNanos = queue.isEmpty() ? loop.nanosUntilWork() : 0;
    long dueNanos = nowNanos + pauseNanos;
    if (pauseNanos <= 0) {
      wake();
    } else if (pauseNanos != Long.MAX_VALUE && (timer.isDone() || dueNanos - timerNanos < 0)) {
      timer.cancel(false);
      timerNanos = dueNanos;
      timer = new CompletableFuture<>();
      timer.completeOnTimeout(true, pauseNanos, TimeUnit.NANOSECONDS).thenRun(this::wake);
    }
  }

  private void end() {
    try {
      loop.finish();
    } finally {
      timer.cancel(false);
      steps.shutdown();
      rejectWaiting();
    }
  }

  private void rejectWaiting() {
    for (var request = queue.poll(); request != null; request = queue.poll()) {
      request
          .response()
          .completeExceptionally(new IllegalStateException("the replica log is closed"));
    }
  }

  /** Commits queued requests, syncs the log and releases the files. */
  @Override
  public void close() {
    submit(new CommitRequest.Close(new CompletableFuture<>()));
    ChainedExecutor.releaseFollowUp();
    try {
      var _ = steps.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    indexes.close();
    try {
      log.close();
      files.close();
    } catch (IOException e) {
      LOG.warn("failed to close the WAL", e);
    }
  }
}
