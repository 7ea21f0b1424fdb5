package io.sampo.node.warmup;

import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.peer.JitWarmupDataSource;
import io.sampo.cluster.peer.LocalNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warms up the JIT compiler with requests that this process sends to itself. It runs once per
/// process, on its own thread, within the CPU budget of {@link WarmupProgress}.
///
/// - *Searches* come first, as soon as the node has a vector index. They pause while clients search
///   often, because their requests exercise the same code, and while shards move.
/// - *Writes* go to a scratch node, and only while the process has nothing else to do.
public final class Warmup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Warmup.class);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /** The searches that do not wait for moves. They take the request path out of the interpreter. */
  private static final int FIRST_SEARCHES = 600;

  /**
   * The maximum time for which this peer announces that it is warming up. During that time, other
   * peers prefer to send their reads elsewhere.
   */
  private static final Duration MAX_COLD_TIME = Duration.ofMinutes(1);

  /**
   * The duration of one burst of warm-up searches. It is also the polling interval while the
   * warm-up is idle.
   */
  private static final Duration ROUND = Duration.ofMillis(250);

  /**
   * The client searches per round that pause the warm-up. Fewer would take too long to replace it.
   */
  private static final int BUSY_SEARCHES = 15;

  /** The same during the first searches, when a single client gets only a few through. */
  private static final int FIRST_BUSY_SEARCHES = 3;

  /**
   * Clients that have waited for this start get their first responses before the warm-up begins.
   */
  private static final int FIRST_PAUSE_ROUNDS = 4;

  /** An idle warm-up pauses this many times as long as it works, but at most a minute. */
  private static final int IDLE_PAUSE_FACTOR = 200;

  private static final int MAX_IDLE_ROUNDS = 240;

  /** Writes begin once the process has used less than a tenth of a core for this long. */
  private static final Duration QUIET = Duration.ofSeconds(5);

  private static final int QUIET_CPU_DIVISOR = 10;

  /** The client requests per round that end the writes. An upload has more. */
  private static final int BUSY_REQUESTS = 4;

  private static final int MAX_SAMPLES = 64;
  private static final int MAX_SAMPLE_VALUES = 1 << 15;

  /**
   * The number of failures after which the warm-up gives up. A search can fail because its
   * collection was deleted, for example.
   */
  private static final int MAX_FAILURES = 10;

  /** Private REST and gRPC servers on loopback, which accept only {@code apiKey}. */
  public record Servers(int restPort, int grpcPort, String apiKey, Runnable stop)
      implements AutoCloseable {
    @Override
    public void close() {
      stop.run();
    }
  }

  private final LocalNode node;
  private final Function<PointsApi, Servers> startServers;
  private final Supplier<Optional<Servers>> startScratchNode;
  private final ClientRequestCounts clients;
  private final CompletableFuture<Void> warm = new CompletableFuture<>();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("sampo-warmup").unstarted(this::run);
  private final CountDownLatch closed = new CountDownLatch(1);

  private volatile WarmupProgress progress = WarmupProgress.NONE;
  private long countedClientSearches;
  private long countedClientUpdates;
  private long lastLookupNanos;
  private boolean areSearchesReported;
  private long quietSinceNanos = System.nanoTime();
  private Duration cpuBeforeQuiet = Duration.ZERO;

  /** Creates a warm-up that has not started. */
  public Warmup(
      LocalNode node,
      Function<PointsApi, Servers> startServers,
      Supplier<Optional<Servers>> startScratchNode,
      ClientRequestCounts clients) {
    this.node = node;
    this.startServers = startServers;
    this.startScratchNode = startScratchNode;
    this.clients = clients;
  }

  /** Starts the warm-up as soon as the node's shards are open. */
  public void start() {
    node.warmup().announceWarmingUp(true);
    warm.thenRun(() -> node.warmup().announceWarmingUp(false));
    node.loaded()
        .whenComplete((_, _) -> {
          warm.completeOnTimeout(null, MAX_COLD_TIME.toMillis(), TimeUnit.MILLISECONDS);
          thread.start();
        });
  }

  /** Returns the number of searches on indexed data, as of the latest burst. */
  public long indexedSearches() {
    return progress.indexedSearches();
  }

  private void run() {
    try {
      pause(FIRST_PAUSE_ROUNDS);
      for (int failures = 0; isOpen() && !progress.isComplete(); ) {
        try {
          step();
          reportSearches();
        } catch (IOException | RuntimeException e) {
          if (++failures == MAX_FAILURES) {
            LOG.warn("The warm-up failed, so the first searches may be slow: {}", e.toString());
            return;
          }
          pause(1);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      warm.complete(null);
    }
  }

  /** Logs the end of the searches once. The writes may have to wait much longer for their turn. */
  private void reportSearches() {
    if (!areSearchesReported && !progress.needs(true)) {
      areSearchesReported = true;
      warm.complete(null);
      LOG.info(
          "Warm-up finished after {} searches and {} ms of CPU time",
          progress.searches(),
          progress.cpu().toMillis());
    }
  }

  private void step() throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    var target = node.warmup().findTarget();
    if (target.isEmpty() || !target.get().indexed()) {
      warm.complete(null);
    }
    if (target.isPresent() && progress.needs(target.get().indexed())) {
      search(target.get());
    } else if (progress.needsWrites() && isQuiet()) {
      write();
    } else {
      countClientSearches(false);
      countClientUpdates();
      // Choosing a target inspects every replica, and a node without a graph repeats that forever.
      // The lower of two timings ignores a single delay, such as a garbage collection.
      long lookupNanos = System.nanoTime() - startNanos;
      long pauseNanos = IDLE_PAUSE_FACTOR * Math.min(lookupNanos, lastLookupNanos);
      lastLookupNanos = lookupNanos;
      pause(Math.clamp(pauseNanos / ROUND.toNanos(), 1, MAX_IDLE_ROUNDS));
    }
  }

  /**
   * Sends warm-up searches to the target vector field until enough have run or the CPU budget is
   * spent. If the field is mostly unindexed, also stops when the choice of target changes.
   */
  private void search(JitWarmupDataSource.Target target) throws IOException, InterruptedException {
    if (countClientSearches(target.indexed()) >= busySearches()) {
      pause(1); // even the start of the private servers would delay them
      return;
    }
    var access = node.warmup();
    int samples = Math.clamp(MAX_SAMPLE_VALUES / target.dimensions(), 1, MAX_SAMPLES);
    var vectors = access.sample(target, samples).toCompletableFuture().join();
    if (vectors.isEmpty()) {
      pause(1);
      return;
    }
    try (var servers = startServers.apply(access.points(target));
        var client = WarmupClient.searching(servers, target, vectors)) {
      while (isOpen()
          && progress.needs(target.indexed())
          && (target.indexed() || access.findTarget().filter(target::equals).isPresent())) {
        if (countClientSearches(target.indexed()) >= busySearches()
            || (countClientUpdates() > 0 && !target.indexed())
            || delaysOtherWork()) {
          pause(1);
        } else {
          round(client, target.indexed());
        }
      }
    }
  }

  private void round(WarmupClient client, boolean indexed)
      throws IOException, InterruptedException {
    var cpuBefore = WarmupCpuTimeMeter.now();
    long end = System.nanoTime() + ROUND.toNanos();
    double grpcShare = clients.grpcShare();
    int sent = 0;
    while (System.nanoTime() - end < 0
        && clients.searches() - countedClientSearches < busySearches()) {
      long start = System.nanoTime();
      sent += client.send(grpcShare);
      if (warm.isDone() || progress.searches() + sent >= FIRST_SEARCHES) {
        // Leave half of the time to the JIT compiler. A long pause would not help, because the
        // compiler drops queued methods that are no longer called.
        var _ = closed.await(System.nanoTime() - start, TimeUnit.NANOSECONDS);
      }
    }
    progress = progress.plus(sent, indexed, WarmupCpuTimeMeter.now().minus(cpuBefore));
  }

  /**
   * Counts the client searches since the previous call toward the warm-up's total, and returns that
   * count.
   */
  private long countClientSearches(boolean indexed) {
    long added = clients.searches() - countedClientSearches;
    countedClientSearches += added;
    progress = progress.plus(added, indexed, Duration.ZERO);
    return added;
  }

  private int busySearches() {
    return progress.searches() < FIRST_SEARCHES ? FIRST_BUSY_SEARCHES : BUSY_SEARCHES;
  }

  /** The first searches do not wait, because a client's search would be very slow without them. */
  private boolean delaysOtherWork() {
    return progress.searches() >= FIRST_SEARCHES && node.warmup().isMovingData();
  }

  /** Like {@link #countClientSearches}, for updates. */
  private long countClientUpdates() {
    long added = clients.updates() - countedClientUpdates;
    countedClientUpdates += added;
    progress = progress.plusWrites(added, Duration.ZERO);
    return added;
  }

  /** Returns true at the end of each period in which the process was almost idle. */
  private boolean isQuiet() {
    var elapsed = Duration.ofNanos(System.nanoTime() - quietSinceNanos);
    if (elapsed.compareTo(QUIET) < 0) {
      return false;
    }
    var used = WarmupCpuTimeMeter.total().minus(cpuBeforeQuiet);
    cpuBeforeQuiet = cpuBeforeQuiet.plus(used);
    quietSinceNanos += elapsed.toNanos();
    return used.multipliedBy(QUIET_CPU_DIVISOR).compareTo(elapsed) < 0;
  }

  /** Writes to a scratch node until that is no longer needed, or clients keep this node busy. */
  private void write() throws IOException {
    var cpu = WarmupCpuTimeMeter.now();
    var scratch = startScratchNode.get();
    if (scratch.isEmpty()) {
      return;
    }
    try (var servers = scratch.get();
        var client = WarmupClient.upserting(servers)) {
      countClientSearches(false);
      countClientUpdates();
      do {
        int sent = 0;
        double grpcShare = clients.grpcShare();
        for (long end = System.nanoTime() + ROUND.toNanos(); System.nanoTime() - end < 0; ) {
          sent += client.send(grpcShare);
        }
        var cost = WarmupCpuTimeMeter.now().minus(cpu);
        cpu = cpu.plus(cost);
        progress = progress.plusWrites(sent, cost);
      } while (isOpen()
          && progress.needsWrites()
          && countClientSearches(false) + countClientUpdates() < BUSY_REQUESTS);
    }
    LOG.debug("Rehearsed writes for {} ms of CPU time", progress.writeCpu().toMillis());
  }

  private void pause(int rounds) throws InterruptedException {
    var _ = closed.await(rounds * ROUND.toMillis(), TimeUnit.MILLISECONDS);
  }

  private boolean isOpen() {
    return closed.getCount() > 0;
  }

  /** Stops the warm-up, and waits briefly for its last request. */
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join(STOP_TIMEOUT.toMillis());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
