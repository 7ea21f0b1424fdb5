package io.sampo.storage.scheduling;

import io.sampo.runtime.ChainedExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The executor of reads. It runs {@link ReadTask}s as the {@link ReadScheduler} decides, and any
 * other task as the node's own work.
 *
 * <p>A long task pauses in {@link #offerSlot}, which every check of a deadline calls. It keeps its
 * thread meanwhile, so no read has to be resumable, and the pool has more threads than it lets run.
 * Thread-safe.
 */
public final class ReadPool implements Executor {
  /** Enough for several large batches, each of which has a task per query and shard. */
  private static final int MAX_QUEUED =
      Math.clamp(Runtime.getRuntime().maxMemory() >> 14, 1 << 16, 1 << 20);

  /** Each paused task holds a thread and its scratch memory. One collection may have half. */
  private static final int MAX_PAUSED = 128;

  private static final int MAX_PAUSED_PER_SLOT = 4;
  private static final long SPARE_THREAD_NANOS = Duration.ofMinutes(1).toNanos();

  private final String name;
  private final int slots;
  private final Runnable prepareThread;
  private final LongConsumer waits;

  /** Also the lock that guards the fields below. */
  private final ReadScheduler scheduler;

  private final Set<Worker> workers = new HashSet<>();
  private final Deque<Worker> idle = new ArrayDeque<>();
  private final Map<Turn, Worker> paused = new HashMap<>();
  private @Nullable Thread watchdog;
  private boolean isWatchdogAwake;
  private int nextThread;
  private long completed;
  private long rejected;
  private volatile boolean isStopped;

  /**
   * The state of a pool.
   *
   * @param waiting the queued and paused tasks
   */
  public record Counts(int running, int waiting, long completed, long rejected) {}

  /**
   * Starts the threads now, because they would inherit the priority of a later caller.
   *
   * @param slots the number of tasks that run at a time
   * @param waits gets the nanoseconds for which each read of a client was queued or paused
   */
  public ReadPool(int slots, LongConsumer waits) {
    this("sampo-reads", slots, MAX_PAUSED + MAX_PAUSED_PER_SLOT * slots, () -> {}, waits);
  }

  ReadPool(String name, int slots, int maxPaused, Runnable prepareThread, LongConsumer waits) {
    this.name = name;
    this.slots = slots;
    this.prepareThread = prepareThread;
    this.waits = waits;
    scheduler = new ReadScheduler(slots, maxPaused, MAX_QUEUED);
    synchronized (scheduler) {
      for (int i = 0; i < slots; i++) {
        startWorker();
      }
    }
  }

  /**
   * Lets other tenants run if the current task has used up its slice. Returns the nanoseconds for
   * which it was paused. A task of a {@link ChainedExecutor} gives up its place instead.
   */
  public static long offerSlot(long nowNanos) {
    if (Thread.currentThread() instanceof Worker worker) {
      return nowNanos - worker.offerAtNanos >= 0 ? worker.offerSlot(nowNanos) : 0;
    }
    ChainedExecutor.vacateIfDue(nowNanos);
    return 0;
  }

  /** Like {@link System#nanoTime()}, but stands still while this thread is paused. */
  public static long workNanos() {
    return System.nanoTime() - (Thread.currentThread() instanceof Worker own ? own.pausedNanos : 0);
  }

  /**
   * Lets the current task go on as a read of {@code ticket}, which saves a change of threads.
   * Returns false if the read has to be submitted, because others are waiting.
   */
  public static boolean tryContinueAs(ReadTicket ticket) {
    return !(Thread.currentThread() instanceof Worker worker) || worker.tryContinueAs(ticket);
  }

  @Override
  public void execute(Runnable work) {
    var task = work instanceof ReadTask read ? read : ReadTask.followUp(ReadTicket.PLAIN, work);
    ReadTask.Refusal refusal;
    Thread woken = null;
    synchronized (scheduler) {
      if (isStopped) {
        throw new RejectedExecutionException("the read pool has stopped");
      }
      var turn = scheduler.open(task, System.nanoTime());
      refusal = scheduler.admit(turn);
      if (refusal != null) {
        count(refusal);
      } else if (turn.state == Turn.State.RUNNING) {
        woken = assign(turn);
      } else if (!isWatchdogAwake) {
        woken = watchdog;
      }
    }
    LockSupport.unpark(woken);
    if (refusal != null) {
      task.onRejected().accept(refusal);
    }
  }

  /** Starts a thread that lets a waiting task run beside those that have stalled this long. */
  void watchForStalls(long stallNanos) {
    synchronized (scheduler) {
      watchdog = Thread.ofPlatform().daemon().name(name + "-watch").start(() -> watch(stallNanos));
    }
  }

  private void watch(long stallNanos) {
    while (!isStopped) {
      Worker woken = null;
      boolean isNeeded;
      synchronized (scheduler) {
        isNeeded = !isStopped && scheduler.waiting() > 0;
        isWatchdogAwake = isNeeded;
        if (isNeeded) {
          ensureIdleWorker();
          var started = scheduler.startIfStalled(stallNanos, System.nanoTime());
          woken = started == null ? null : assign(started);
        }
      }
      LockSupport.unpark(woken);
      LockSupport.parkNanos(this, isNeeded ? stallNanos : Long.MAX_VALUE);
    }
  }

  int slots() {
    return slots;
  }

  public Counts counts() {
    synchronized (scheduler) {
      return new Counts(scheduler.running(), scheduler.waiting(), completed, rejected);
    }
  }

  /** Discards the queued tasks, interrupts the others, and waits for each thread to end. */
  public void stop(Duration timeout) throws InterruptedException {
    List<Worker> all;
    synchronized (scheduler) {
      isStopped = true;
      all = List.copyOf(workers);
      LockSupport.unpark(watchdog);
    }
    all.forEach(Thread::interrupt);
    long endNanos = System.nanoTime() + timeout.toNanos();
    for (var worker : all) {
      worker.join(Duration.ofNanos(endNanos - System.nanoTime()));
    }
  }

  /** Precedes a change of the schedule, which then stays intact if no thread can be started. */
  private void ensureIdleWorker() {
    if (idle.isEmpty()) {
      startWorker();
    }
  }

  private void startWorker() {
    var worker = new Worker(name + "-" + nextThread++);
    worker.start();
    workers.add(worker);
    idle.push(worker);
  }

  /** Gives a started task to its thread, or to the one that was idle last and is still warm. */
  private Worker assign(Turn turn) {
    var worker = paused.containsKey(turn) ? paused.remove(turn) : idle.pop();
    worker.granted = turn;
    return worker;
  }

  /** Reports the errors in tasks of their own, because the caller is in the midst of a read. */
  private void expire(long nowNanos) {
    for (var dropped : scheduler.expire(nowNanos)) {
      count(dropped.refusal());
      Runnable report = () -> dropped.task().onRejected().accept(dropped.refusal());
      // No slot is free, because the dropped task was waiting. So this only queues the report.
      scheduler.admit(scheduler.open(ReadTask.followUp(ReadTicket.PLAIN, report), nowNanos));
    }
  }

  private void count(ReadTask.Refusal refusal) {
    rejected += refusal == ReadTask.Refusal.EXPIRED ? 0 : 1;
  }

  private final class Worker extends Thread {
    /** The task that this thread may run; {@code null} while it is idle or paused. */
    private volatile @Nullable Turn granted;

    private long chargedUntilNanos;
    private long offerAtNanos;
    private long pausedNanos;

    Worker(String name) {
      super(null, null, name, 0, /* inheritInheritableThreadLocals= */ false);
      setDaemon(true);
    }

    @Override
    public void run() {
      prepareThread.run();
      for (var turn = awaitTask(); turn != null; turn = awaitTask()) {
        beginSlice(ReadScheduler.SLICE_NANOS);
        long waitNanos = chargedUntilNanos - turn.submittedNanos - pausedNanos;
        try {
          turn.task.run();
          if (turn.task.mayBeRejected()) {
            waits.accept(waitNanos + pausedNanos);
          }
        } catch (Throwable e) {
          getUncaughtExceptionHandler().uncaughtException(this, e);
        }
        var _ = Thread.interrupted(); // it would close the first file that the next task reads
        finish(turn);
      }
    }

    /** Returns {@code null} if the pool has stopped, or no longer needs this thread. */
    private @Nullable Turn awaitTask() {
      while (granted == null && !isStopped) {
        long sinceNanos = System.nanoTime();
        LockSupport.parkNanos(this, SPARE_THREAD_NANOS);
        if (System.nanoTime() - sinceNanos >= SPARE_THREAD_NANOS && retire()) {
          return null;
        }
      }
      return isStopped ? null : granted;
    }

    private boolean retire() {
      synchronized (scheduler) {
        return workers.size() > slots && idle.remove(this) && workers.remove(this);
      }
    }

    private void finish(Turn turn) {
      Worker next = null;
      synchronized (scheduler) {
        if (isStopped) {
          return;
        }
        long nowNanos = System.nanoTime();
        completed++;
        granted = null;
        idle.push(this);
        expire(nowNanos);
        var started = scheduler.finish(turn, nowNanos - chargedUntilNanos, nowNanos);
        if (started != null) {
          next = assign(started);
        }
      }
      if (!equals(next)) {
        LockSupport.unpark(next);
      }
    }

    private long offerSlot(long nowNanos) {
      var turn = Objects.requireNonNull(granted);
      Worker next;
      synchronized (scheduler) {
        if (isStopped) {
          return 0;
        }
        if (scheduler.waiting() > 0) {
          ensureIdleWorker();
        }
        expire(nowNanos);
        var started = scheduler.offer(turn, nowNanos - chargedUntilNanos, nowNanos);
        if (turn.equals(started)) {
          beginSlice(ReadScheduler.SLICE_NANOS);
          return 0;
        }
        granted = null;
        paused.put(turn, this);
        next = started == null ? null : assign(started);
      }
      LockSupport.unpark(next);
      beginSlice(awaitSlot(turn));
      pausedNanos += chargedUntilNanos - nowNanos;
      return chargedUntilNanos - nowNanos;
    }

    /** Returns the length of the next slice. After a stall it is long, to release what it holds. */
    private long awaitSlot(Turn turn) {
      while (granted == null) {
        LockSupport.parkNanos(this, ReadScheduler.STALL_NANOS);
        synchronized (scheduler) {
          if (isStopped || scheduler.resumeIfStalled(turn, System.nanoTime())) {
            paused.remove(turn);
            granted = turn;
            return ReadScheduler.STALL_NANOS;
          }
        }
      }
      return ReadScheduler.SLICE_NANOS;
    }

    private void beginSlice(long nanos) {
      chargedUntilNanos = System.nanoTime();
      offerAtNanos = chargedUntilNanos + nanos;
    }

    private boolean tryContinueAs(ReadTicket ticket) {
      synchronized (scheduler) {
        return scheduler.tryReassign(Objects.requireNonNull(granted), ticket);
      }
    }
  }
}
