package io.sampo.cluster.peer;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.storage.scheduling.ReadPool;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.system.ThreadPriority;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The node's thread pools, separated by workload so that none starves another: reads and searches,
 * management requests, applying small and large updates, flushes, optimization, optimization on
 * idle cores, short chores, opening shards, joins, waiting for other peers, snapshot copies, backup
 * files, steps of restores and resharding, samples of recall, and probes of the disk.
 */
record NodeExecutors(
    ReadPool reads,
    ExecutorService management,
    ExecutorService smallApplies,
    WritePool applies,
    ExecutorService flushes,
    ExecutorService background,
    ExecutorService spare,
    ExecutorService chores,
    WritePool opens,
    ExecutorService joins,
    ExecutorService gathers,
    ExecutorService copies,
    ExecutorService backups,
    ExecutorService restores,
    ExecutorService moves,
    ExecutorService recall,
    ExecutorService probes) {

  /** The limit on flush threads; the disk gains little from more concurrent fsyncs. */
  private static final int MAX_FLUSH_THREADS = 8;

  /**
   * The number of threads for statistics and admin requests. There are two, so that one slow report
   * does not block all other requests.
   */
  private static final int MANAGEMENT_THREADS = 2;

  /** Threads for snapshots; two, so that one can be created while another is restored. */
  private static final int COPY_THREADS = 2;

  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Starts the thread pools, sized for the given number of processors. A shard submits only one
   * apply task and one flush at a time. Larger pools therefore serve more shards at once without
   * reordering any shard's tasks.
   */
  static NodeExecutors start(
      int processors,
      int readThreads,
      int backgroundThreads,
      int buildThreads,
      LongConsumer readWaits) {
    // At least two, so that one shard proceeds while another waits for a page from the disk.
    int shardThreads = Math.max(2, processors);
    var flushes = pool("flushes", Math.clamp(processors / 2, 1, MAX_FLUSH_THREADS));
    // Start the flush threads now. A thread inherits its creator's priority, so one started on
    // demand by an optimizer thread would run at low priority.
    flushes.prestartAllCoreThreads();
    return new NodeExecutors(
        new ReadPool(readThreads, readWaits),
        pool("management", MANAGEMENT_THREADS),
        new ChainedExecutor("sampo-small-applies", shardThreads, WritePool.SMALL_SLICE),
        new WritePool("sampo-applies", shardThreads, ThreadPriority.BULK::adopt),
        flushes,
        pool("background", backgroundThreads, ThreadPriority.BACKGROUND),
        pool("background-idle", Math.max(1, buildThreads - 1), ThreadPriority.BACKGROUND),
        pool("chores", 1, ThreadPriority.BULK),
        new WritePool("sampo-opens", Math.max(2, processors / 2), () -> {}),
        pool("joins", 1),
        Executors.newVirtualThreadPerTaskExecutor(),
        pool("copies", COPY_THREADS, ThreadPriority.BULK),
        pool("backups", COPY_THREADS, ThreadPriority.BULK),
        restorePool(),
        pool("moves", Math.max(1, readThreads / 2), ThreadPriority.BULK),
        pool("recall", 1, ThreadPriority.BULK),
        pool("disk-probe", 1));
  }

  private static ThreadPoolExecutor pool(String name, int threads) {
    ThreadFactory daemons = Thread.ofPlatform().daemon().name("sampo-" + name + "-", 0).factory();
    return new ThreadPoolExecutor(
        threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons);
  }

  /** Creates a pool whose threads run at a lower priority than requests. */
  private static ThreadPoolExecutor pool(String name, int threads, ThreadPriority priority) {
    var pool = pool(name, threads);
    var plain = pool.getThreadFactory();
    pool.setThreadFactory(work ->
        plain.newThread(() -> {
          priority.adopt();
          work.run();
        }));
    return pool;
  }

  /** Has a thread for each running restore, because its steps may wait for a long time. */
  private static ExecutorService restorePool() {
    return Executors.newCachedThreadPool(
        pool("restores", 1, ThreadPriority.BULK).getThreadFactory());
  }

  /**
   * Stops all thread pools and discards their queued tasks. Call it only after all users of the
   * pools have stopped.
   */
  void stop() {
    var all =
        List.of(
            probes,
            recall,
            moves,
            restores,
            copies,
            backups,
            gathers,
            joins,
            chores,
            background,
            spare,
            smallApplies,
            flushes,
            management);
    all.forEach(ExecutorService::shutdownNow);
    try {
      opens.stop(SHUTDOWN_TIMEOUT);
      applies.stop(SHUTDOWN_TIMEOUT);
      reads.stop(SHUTDOWN_TIMEOUT);
      for (var pool : all) {
        pool.awaitTermination(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
