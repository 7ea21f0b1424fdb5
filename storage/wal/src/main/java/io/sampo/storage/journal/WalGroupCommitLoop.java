package io.sampo.storage.journal;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The WAL's commit loop. It appends all queued requests, fsyncs once, updates the index in one
 * batch and then completes the requests. {@link Journal} runs its steps one at a time, on changing
 * threads.
 *
 * <p>If a commit fails, its records are rolled back before its requests fail. If the cause was a
 * full disk, the next commit is attempted as usual. After any other error, writes stop. They resume
 * once a rollback succeeds, as when a read-only disk is writable again, unless committed records
 * may not be on the disk: after an fsync that the device has failed, or if commits do not wait for
 * one. The journal must then be reopened.
 */
final class WalGroupCommitLoop {
  private static final Logger LOG = LoggerFactory.getLogger(WalGroupCommitLoop.class);

  private final Queue<CommitRequest> queue;
  private final WalSegmentStore files;
  private final JournalSettings settings;
  private final JournalListener listener;
  private final LongSupplier nanoTime;
  private final WalWriter log;
  private final WalIndexHolder indexes;
  private final LogCleaner reclaimer;
  private final WalEraser eraser;
  private final HistoryExpiry expiry;
  private final GroupCommitAppender appender;
  private final Consumer<WalHole> damage;

  private @Nullable StorageException stopped;
  private boolean indexIsBroken;
  private long restoreAgainNanos;
  private boolean indexLacksRoom;
  private boolean rollbackIsDue;

  /** False once the WAL has stopped for good. */
  private boolean mayResume;

  private long resumeNanos;

  /** True while writes are being rejected and the warning has been logged. */
  private boolean rejecting;

  private boolean closing;
  private int commitsSinceStep;
  private long lastForceNanos;
  private long nextDiskCheckNanos;
  private long nextSegmentCheckNanos;
  private int syncedSegment;

  WalGroupCommitLoop(
      Queue<CommitRequest> queue,
      WalSegmentStore files,
      JournalSettings settings,
      JournalListener listener,
      LongSupplier nanoTime,
      WalWriter log,
      WalIndexHolder indexes,
      HistoryHolds holds,
      Consumer<WalHole> damage) {
    this.damage = damage;
    this.queue = queue;
    this.files = files;
    this.settings = settings;
    this.listener = listener;
    this.nanoTime = nanoTime;
    this.log = log;
    this.indexes = indexes;
    this.reclaimer = new LogCleaner(files, settings, log, holds, damage);
    this.eraser = new WalEraser(files, settings, log, nanoTime, damage);
    this.expiry = new HistoryExpiry(files, log, holds, eraser);
    this.appender = new GroupCommitAppender(settings, log, indexes, holds);
    this.mayResume = settings.fsync() == JournalSettings.Fsync.ALWAYS;
    this.lastForceNanos = nanoTime.getAsLong();
    this.nextDiskCheckNanos = lastForceNanos;
    this.nextSegmentCheckNanos = lastForceNanos;
    this.syncedSegment = log.activeSegment();
  }

  /**
   * Number of group commits after which one step of WAL compaction runs, even if writes are
   * waiting.
   */
  static final int COMMITS_PER_STEP = 16;

  /** Minimum interval between attempts to resume, or to reopen the index, after an error. */
  private static final long RESTORE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Interval at which an idle WAL checks whether low disk space requires evicting old events. */
  private static final long DISK_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Maximum old WAL events evicted in one step, which pauses commits for tens of milliseconds. */
  private static final int EVICTION_BATCH = 16_384;

  /** Commits the queued requests or does background work. Returns false once it is closed. */
  boolean step() {
    resumeWhenDue();
    var first = queue.poll();
    if (first != null) {
      commit(first);
      commitsSinceStep++;
    }
    if (first == null || commitsSinceStep >= COMMITS_PER_STEP) {
      whenIdle();
      commitsSinceStep = 0;
    }
    return !closing;
  }

  /** Asks for the {@link HistoryExpiry}. Thread-safe. */
  void expireHistory(long beforeMillis) {
    expiry.request(beforeMillis);
  }

  /** Returns the time until background work is due, or {@link Long#MAX_VALUE} if none will be. */
  long nanosUntilWork() {
    if (stopped != null) {
      return mayResume ? resumeNanos - nanoTime.getAsLong() : Long.MAX_VALUE;
    }
    if (reclaimer.hasWork() || expiry.hasWork()) {
      return 0;
    }
    long pause = eraser.nanosUntilWork();
    if (settings.fsync() == JournalSettings.Fsync.INTERVAL && log.isDirty()) {
      pause = Math.min(pause, nanosUntilForce());
    }
    if (!indexIsBroken && reclaimer.oldestEvictableSegment(indexes.current()) != 0) {
      pause = Math.min(pause, nanosUntilCheck());
    }
    return pause;
  }

  private long nanosUntilCheck() {
    return nextDiskCheckNanos - nanoTime.getAsLong();
  }

  private long nanosUntilForce() {
    return lastForceNanos + settings.fsyncInterval().toNanos() - nanoTime.getAsLong();
  }

  private void whenIdle() {
    forceWhenDue();
    boolean looks = !indexIsBroken && nanosUntilCheck() <= 0;
    boolean erases = eraser.nanosUntilWork() <= 0;
    if (stopped != null || !(reclaimer.hasWork() || expiry.hasWork() || looks || erases)) {
      return;
    }
    ChainedExecutor.releaseFollowUp();
    var group = new CommitGroup();
    try {
      restoreIndex();
      if (looks) {
        makeRoom();
      }
      int segment = reclaimer.segmentToEvict(indexes.current());
      if (segment != 0) {
        evictHistory(segment);
      } else if (expiry.hasWork()) {
        expiry.step(indexes.current(), EVICTION_BATCH);
        settle(group, false);
        historyEvicted();
      } else if (reclaimer.hasWork()) {
        reclaimer.step(indexes.current(), group.changes);
        settle(group, reclaimer.isDropping() || settings.fsync() == JournalSettings.Fsync.ALWAYS);
        reclaimer.settled(indexes.current());
      }
      if (erases && eraser.step(indexes.current())) {
        replaceSegment();
      }
    } catch (IOException e) {
      pauseBackgroundWork();
      abandon(group, log.failure(e));
    } catch (StorageException e) {
      pauseBackgroundWork();
      abandon(group, e);
    }
  }

  /** Syncs first, or the index could locate an event at its erased record after a power cut. */
  private void replaceSegment() throws IOException {
    log.force();
    changingIndex(() -> indexes.current().apply(List.of(), log.checkpoint(), true));
    eraser.replace();
  }

  private void pauseBackgroundWork() {
    reclaimer.pause();
    expiry.cancel();
    eraser.postpone();
  }

  private void commit(CommitRequest first) {
    var group = new CommitGroup();
    group.members.add(first);
    try {
      if (stopped == null) {
        restoreIndex();
        checkActiveSegment();
        makeRoom();
      }
      while (!log(group)) {
        group = CommitGroup.again(group);
      }
      group.removed.forEach(eraser::schedule);
      listener.historyRetained(indexes.current().space().historyBytes());
      group.responses.forEach(Runnable::run);
      forceWhenDue();
    } catch (IOException e) {
      abandon(group, log.failure(e));
    } catch (StorageException e) {
      abandon(group, e);
    } catch (RuntimeException | Error e) {
      abandon(
          group,
          new StorageException(
              new StorageFailure.Unavailable(settings.folder(), "error in the journal: " + e), e));
      throw e;
    }
  }

  /**
   * Leaves a segment whose end is lost. Appends to a deleted file would succeed, and those to an
   * unreadable page would fail for ever.
   */
  private void checkActiveSegment() throws IOException {
    if (nanoTime.getAsLong() - nextSegmentCheckNanos >= 0) {
      nextSegmentCheckNanos = nanoTime.getAsLong() + DISK_CHECK_INTERVAL_NANOS;
      var hole = log.findLostEnd();
      if (hole.isPresent()) {
        log.roll();
        damage.accept(hole.get());
      }
    }
  }

  /**
   * Writes a batch of requests to the WAL as one group commit. Requests that are waiting in the
   * queue join the batch until it is full.
   *
   * @return false if the disk was full and old WAL events were evicted, or if the index broke and
   *     was restored, so the caller should retry
   */
  private boolean log(CommitGroup group) throws IOException {
    try {
      if (stopped == null) {
        group.freeBytes = files.usableBytes();
      }
      for (CommitRequest member : group.members) {
        add(member, group);
      }
      while (log.pendingBytes() < settings.groupBytes() && !closing && stopped == null) {
        var request = queue.poll();
        if (request == null) {
          break;
        }
        group.members.add(request);
        add(request, group);
      }
      if (stopped == null) {
        settle(group, settings.fsync() == JournalSettings.Fsync.ALWAYS);
      }
      return true;
    } catch (StorageException e) {
      if (!indexIsBroken || group.isRetry) {
        throw e;
      }
      log.rollback();
      restoreIndex();
      return false;
    } catch (IOException e) {
      if (!log.failure(e).isDiskFull() || WalWriter.isFailedFsync(e)) {
        throw e;
      }
      try {
        log.rollback();
        if (evictOldestHistory()) {
          return false;
        }
      } catch (IOException stillFull) {
        e.addSuppressed(stillFull);
      }
      throw e;
    }
  }

  /**
   * Frees disk space until a commit fits. Evicts the deleted events that the WAL retains for
   * replica catch-up, oldest first.
   */
  private void makeRoom() throws IOException {
    nextDiskCheckNanos = nanoTime.getAsLong() + DISK_CHECK_INTERVAL_NANOS;
    long needed = settings.reserveBytes() + settings.groupBytes();
    boolean more = reclaimer.oldestEvictableSegment(indexes.current()) != 0;
    while (more && (files.isShortOfSpace() || files.usableBytes() < needed)) {
      more = evictOldestHistory();
    }
  }

  /**
   * Evicts deleted events that are retained for replica catch-up from the oldest WAL segment that
   * has any. Then removes the segments that became empty.
   *
   * @return false if there was nothing to evict
   */
  private boolean evictOldestHistory() throws IOException {
    int segment = reclaimer.oldestEvictableSegment(indexes.current());
    if (segment == 0) {
      return false;
    }
    LOG.info(
        "the disk is almost full: evicting WAL history in {}, {} bytes",
        files.path(segment),
        indexes.current().space().history(segment));
    while (indexes.current().space().history(segment) > 0) {
      evictHistory(segment);
    }
    var group = new CommitGroup();
    try {
      while (reclaimer.drop(indexes.current(), group.changes)) {
        settle(group, true);
        reclaimer.settled(indexes.current());
        group = new CommitGroup();
      }
    } finally {
      reclaimer.endDrop();
    }
    return true;
  }

  private void evictHistory(int segment) {
    changingIndex(() -> indexes.current().evictHistory(segment, EVICTION_BATCH, _ -> true));
    historyEvicted();
  }

  private void historyEvicted() {
    listener.historyRetained(indexes.current().space().historyBytes());
    reclaimer.wake();
  }

  private void changingIndex(Runnable change) {
    try {
      change.run();
    } catch (StorageException e) {
      indexIsBroken = true;
      restoreAgainNanos = nanoTime.getAsLong();
      throw e;
    }
  }

  private void add(CommitRequest request, CommitGroup group) throws IOException {
    if (stopped != null) {
      reject(request, stopped);
      return;
    }
    try {
      switch (request) {
        case CommitRequest.Append append -> append(append, group);
        case CommitRequest.Delete delete -> appender.delete(delete, group);
        case CommitRequest.Retire retire -> appender.retire(retire, group);
        case CommitRequest.Highest(var pid, var response) ->
            group.responses.add(() -> response.complete(indexes.current().highest(pid)));
        case CommitRequest.Close _ -> closing = true;
      }
    } catch (RejectedWriteException e) {
      request.response().completeExceptionally(e);
    }
  }

  private void append(CommitRequest.Append request, CommitGroup group) throws IOException {
    long free = group.freeBytes - log.pendingBytes();
    if (free < settings.reserveBytes()) {
      var failure = diskFull(free);
      warnOnce(failure);
      reject(request, failure);
      return;
    }
    appender.append(request, group);
  }

  /** Flushes the appended records, fsyncs them if requested, and adds them to the index. */
  private void settle(CommitGroup group, boolean force) throws IOException {
    boolean rolled = log.activeSegment() != syncedSegment;
    if (log.pendingBytes() == 0 && !rolled && !(force && log.isDirty())) {
      return;
    }
    ChainedExecutor.releaseFollowUp(); // the response to a request that has been rejected
    long bytes = log.pendingBytes();
    log.flush();
    if (force) {
      log.force();
      lastForceNanos = nanoTime.getAsLong();
    }
    boolean sync = reclaimer.isDropping() || rolled;
    try {
      changingIndex(() -> indexes.current().apply(group.changes, log.checkpoint(), sync));
    } catch (StorageException e) {
      if (sync) {
        // The index may have the whole batch, and a start would take its rollback for damage.
        indexes.discard();
      }
      throw e;
    }
    if (sync) {
      syncedSegment = log.activeSegment();
    }
    log.commit();
    eraser.track(group.changes);
    if (rolled || !group.deletions.isEmpty()) {
      reclaimer.wake();
    }
    if (group.writes > 0) {
      listener.committed(group.writes, group.events, bytes);
      if (rejecting) {
        rejecting = false;
        LOG.info("the WAL accepts writes again");
      }
    }
  }

  private void forceWhenDue() {
    if (settings.fsync() != JournalSettings.Fsync.INTERVAL
        || stopped != null
        || !log.isDirty()
        || nanosUntilForce() > 0) {
      return;
    }
    ChainedExecutor.releaseFollowUp();
    try {
      log.force();
      lastForceNanos = nanoTime.getAsLong();
    } catch (IOException e) {
      stop(log.failure(e));
    }
  }

  /** Rolls back the group's records and fails its requests. */
  private void abandon(CommitGroup group, StorageException failure) {
    noticeFailedLookup();
    // The next commit restores a broken index in any case, but only a stop is reported as an issue.
    boolean awaitsIndex = indexIsBroken && (failure.isDamage() || !mayResume);
    boolean passes =
        (failure.isDiskFull() || awaitsIndex) && !WalWriter.isFailedFsync(failure.getCause());
    try {
      log.rollback();
    } catch (IOException e) {
      failure.addSuppressed(e);
      passes = false;
      rollbackIsDue = true;
    }
    if (indexIsBroken) {
      indexes.close();
    }
    if (passes) {
      warnOnce(failure);
    } else {
      stop(failure);
    }
    group.members.forEach(request -> reject(request, failure));
  }

  private void noticeFailedLookup() {
    if (!indexIsBroken && indexes.current().hasFailed()) {
      indexIsBroken = true;
      restoreAgainNanos = nanoTime.getAsLong();
    }
  }

  /** Reopens a broken index, or rebuilds it from the log. */
  private void restoreIndex() throws IOException {
    noticeFailedLookup();
    if (!indexIsBroken) {
      return;
    }
    if (nanoTime.getAsLong() - restoreAgainNanos < 0) {
      throw indexLacksRoom
          ? diskFull(0)
          : StorageException.unavailable(settings.folder(), "the index of the WAL is closed");
    }
    restoreAgainNanos = nanoTime.getAsLong() + RESTORE_PAUSE_NANOS;
    log.force();
    try {
      indexes.reopen(log.end()).forEach(damage);
    } catch (StorageException e) {
      indexLacksRoom = e.isDiskFull();
      throw e;
    }
    indexIsBroken = false;
  }

  private StorageException diskFull(long freeBytes) {
    return new StorageException(
        new StorageFailure.DiskFull(files.path(log.activeSegment()), Math.max(freeBytes, 0)));
  }

  private void warnOnce(StorageException failure) {
    if (!rejecting) {
      rejecting = true;
      LOG.warn("the WAL is temporarily rejecting writes: {}", failure.getMessage());
    }
  }

  private void stop(StorageException failure) {
    if (stopped == null) {
      stopped = failure;
      mayResume &= !(failure.isDamage() && WalWriter.isFailedFsync(failure.getCause()));
      resumeNanos = nanoTime.getAsLong() + RESTORE_PAUSE_NANOS;
      var until = mayResume ? "the disk works again" : "the node is restarted";
      listener.stopped(failure.getMessage() + "; the WAL rejects writes until " + until);
      LOG.error("the WAL rejects all writes until {}", until, failure);
    }
  }

  /** The rollback truncates and fsyncs the log, and so shows that the disk takes writes. */
  private void resumeWhenDue() {
    if (stopped == null || !mayResume || nanoTime.getAsLong() - resumeNanos < 0) {
      return;
    }
    ChainedExecutor.releaseFollowUp();
    try {
      log.rollback();
      stopped = null;
      rollbackIsDue = false;
      listener.resumed();
      LOG.info("the WAL accepts writes again");
    } catch (IOException e) {
      resumeNanos = nanoTime.getAsLong() + RESTORE_PAUSE_NANOS;
      LOG.debug("the WAL cannot resume yet", e);
    }
  }

  private void reject(CommitRequest request, StorageException failure) {
    switch (request) {
      case CommitRequest.Close _ -> closing = true;
      case CommitRequest.Highest(var pid, var reply) when !indexIsBroken ->
          reply.complete(indexes.current().highest(pid));
      case CommitRequest.Append _,
          CommitRequest.Delete _,
          CommitRequest.Highest _,
          CommitRequest.Retire _ ->
          request.response().completeExceptionally(failure);
    }
  }

  /** Syncs log and index at shutdown, so that the next start has nothing to recover. */
  void finish() {
    pauseBackgroundWork();
    try {
      if (rollbackIsDue) {
        log.rollback();
      } else if (stopped == null && !indexIsBroken) {
        log.force();
        if (files.usableBytes() >= settings.reserveBytes()) {
          indexes.current().apply(List.of(), log.checkpoint(), true);
          indexes.current().markClosed();
        }
      }
    } catch (IOException e) {
      LOG.warn("failed to fsync the WAL on close", e);
    } catch (StorageException e) {
      LOG.warn("failed to update the WAL index on close", e);
    }
  }
}
