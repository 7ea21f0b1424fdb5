package io.sampo.cluster.raft;

import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.PendingRaftRequests.PendingRequest;
import io.sampo.runtime.Backoff;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The MicroRaft implementation of {@code RaftGroup}. If the log store or the state machine fails,
 * the node is discarded as in a crash and rebuilt from the reopened store. The restart backoff is
 * 1, 2, 4 and then 5 seconds. This object and its listeners survive the restart. While the node is
 * down, the member status reports the cause and requests fail with a retryable error.
 *
 * <p>At most {@value #MAX_WAITING} requests and as many messages queue for the Raft thread. Beyond
 * that, messages are dropped and requests fail with a retryable error.
 */
public final class MicroRaftGroup implements RaftGroup {
  private static final Logger LOG = LoggerFactory.getLogger(MicroRaftGroup.class);

  /** The limit on queued requests and messages. Only a stalled Raft thread reaches it. */
  private static final int MAX_WAITING = 1024;

  private static final Backoff RESTART_BACKOFF = Backoff.ofMillis(1_000, 5_000);

  /** The restart backoff resets after this long without a failure. */
  private static final long HEALTHY_NANOS = TimeUnit.SECONDS.toNanos(300);

  private final RaftSettings settings;
  private final RaftGroupDependencies environment;
  private final RaftThread thread;
  private final MicroRaftWorkarounds guards;
  private final RaftCodec codec;
  private final RaftStatusPublisher published;
  private final PendingRaftRequests requests = new PendingRaftRequests();
  private final Semaphore requestSlots = new Semaphore(MAX_WAITING);
  private final Semaphore messageSlots = new Semaphore(MAX_WAITING);
  private final AtomicLong restarts = new AtomicLong();
  private final AtomicLong invalidMessages = new AtomicLong();
  private volatile LogHistory history = LogHistory.UNKNOWN;
  private volatile boolean stopped;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // The remaining fields are confined to the Raft thread.
  private RaftStartMode start;
  private @Nullable KeyValueStore disk;
  private @Nullable MicroRaftNodeRunner run;
  private final TreeMap<Long, List<PendingRequest<?>>> awaiting = new TreeMap<>();
  private int attempts;
  private long startedNanos;

  private MicroRaftGroup(
      RaftStartMode start,
      RaftSettings settings,
      RaftGroupDependencies environment,
      Set<MicroRaftWorkaroundFlag> guards) {
    this.start = start;
    this.settings = settings;
    this.environment = environment;
    this.thread = environment.thread();
    this.guards = new MicroRaftWorkarounds(guards);
    this.codec = new RaftCodec(start.cluster(), start.self());
    this.published =
        new RaftStatusPublisher(before(start, thread.nanoTime()), environment.metrics());
  }

  private static RaftMemberStatus before(RaftStartMode start, long nowNanos) {
    var known =
        switch (start) {
          case RaftStartMode.Bootstrap(var self, var _) -> Set.of(self);
          case RaftStartMode.Joiner(var _, var _, var initial) -> Set.of(initial);
          case RaftStartMode.Restored _ -> Set.<MemberId>of();
        };
    return RaftMemberStatus.initial(
        start.self(), known, new RaftMemberStatus.Condition.Working(), nowNanos);
  }

  /** Starts the group asynchronously; the store may not be open yet on return. */
  public static MicroRaftGroup start(
      RaftStartMode start, RaftSettings settings, RaftGroupDependencies environment) {
    return start(start, settings, environment, MicroRaftWorkaroundFlag.ALL);
  }

  static MicroRaftGroup start(
      RaftStartMode start,
      RaftSettings settings,
      RaftGroupDependencies environment,
      Set<MicroRaftWorkaroundFlag> guards) {
    var group = new MicroRaftGroup(start, settings, environment, guards);
    group.thread.execute(group::begin);
    group.thread.schedule(group::beat, settings.timing().heartbeatNanos());
    return group;
  }

  // --- start, failure and shutdown, on the Raft thread

  private void begin() {
    if (stopped) {
      return;
    }
    try {
      disk = environment.disk().get();
      run = new MicroRaftNodeRunner(start, settings, disk, environment, guards, this::afterTask);
    } catch (RuntimeException | Error e) {
      closeDisk();
      failed(e);
      return;
    }
    // The member is now persisted, so a later restart must fail if it finds the store empty.
    start = new RaftStartMode.Restored(start.self(), start.cluster());
    startedNanos = thread.nanoTime();
    turn(MicroRaftNodeRunner::start);
  }

  private void closeDisk() {
    try {
      if (disk != null) {
        disk.close();
      }
    } catch (RuntimeException e) {
      LOG.warn("Cannot close the Raft store", e);
    }
    disk = null;
  }

  private void turn(Consumer<MicroRaftNodeRunner> task) {
    var now = run;
    if (now != null) {
      now.run(() -> task.accept(now));
    }
  }

  private void beat() {
    if (!stopped) {
      turn(MicroRaftNodeRunner::beat);
      thread.schedule(this::beat, settings.timing().heartbeatNanos());
    }
  }

  /**
   * Runs after each Raft task. Publishes the Raft status before it completes pending futures, so
   * that a caller sees a status that includes its own request.
   */
  private void afterTask(MicroRaftNodeRunner of) {
    var failure = of.failure();
    if (failure != null) {
      if (thread.nanoTime() - startedNanos >= HEALTHY_NANOS) {
        attempts = 0;
      }
      of.runDeferredActions();
      leave();
      failed(failure);
    } else if (of.hasLeft()) {
      of.runDeferredActions();
      end(of.view(new RaftMemberStatus.Condition.Stopped()));
    } else if (of.needsNewSnapshotInterval()) {
      guards.hit(MicroRaftWorkaroundFlag.CLOSE_SNAPSHOTS);
      of.runDeferredActions();
      leave();
      begin();
    } else {
      history = of.appliedHistory();
      publishStatus(of.view(new RaftMemberStatus.Condition.Working()));
      of.runDeferredActions();
    }
  }

  /**
   * Discards the MicroRaft node without a graceful shutdown. Requests in flight fail with an
   * unknown outcome.
   */
  private void leave() {
    var left = run;
    run = null;
    if (left != null) {
      left.end();
    }
    closeDisk();
    requests.failStarted();
  }

  private void failed(Throwable cause) {
    attempts++;
    restarts.incrementAndGet();
    var pause = RESTART_BACKOFF.after(attempts);
    var reason =
        "%s; restarting consensus thread (attempt %d, next attempt in %d sec)"
            .formatted(cause.getMessage(), attempts, pause.toSeconds());
    LOG.error("Raft failed on peer {}: {}", published.view().self(), reason, cause);
    publishStatus(idle(new RaftMemberStatus.Condition.Failed(reason, isDiskFull(cause))));
    thread.schedule(this::begin, pause.toNanos());
  }

  /** MicroRaft wraps the errors of its store. */
  private static boolean isDiskFull(@Nullable Throwable failure) {
    return failure != null
        && ((failure instanceof StorageException storage && storage.isDiskFull())
            || isDiskFull(failure.getCause()));
  }

  private RaftMemberStatus idle(RaftMemberStatus.Condition condition) {
    var last = published.view();
    return new RaftMemberStatus(
        last.self(),
        last.role() == RaftMemberStatus.Role.LEARNER ? last.role() : RaftMemberStatus.Role.FOLLOWER,
        last.term(),
        Optional.empty(),
        last.members(),
        last.voters(),
        last.commit(),
        last.applied(),
        last.last(),
        Map.of(),
        Set.of(),
        condition,
        thread.nanoTime());
  }

  private void end(RaftMemberStatus last) {
    if (stopped) {
      return;
    }
    stopped = true;
    leave();
    publishStatus(last);
    requests.close();
    thread.end();
    ended.complete(null);
  }

  // --- member status

  private void publishStatus(RaftMemberStatus next) {
    published.publish(next);
    var ready = awaiting.headMap(next.applied(), true);
    if (!ready.isEmpty()) {
      var now = ready.values().stream().flatMap(List::stream).toList();
      ready.clear();
      now.forEach(request -> request.complete(null));
    }
  }

  @Override
  public RaftMemberStatus view() {
    return published.view();
  }

  @Override
  public LogHistory history() {
    return history;
  }

  @Override
  public void listen(Consumer<RaftMemberStatus> listener) {
    published.listen(listener);
  }

  MicroRaftWorkarounds workarounds() {
    return guards;
  }

  /** Returns how often the node has failed. */
  long restarts() {
    return restarts.get();
  }

  /** Returns the number of messages that were malformed, or for another cluster or member. */
  long invalidMessages() {
    return invalidMessages.get();
  }

  // --- requests

  /** Registers a request and queues it for the Raft thread. */
  private <T> CompletionStage<T> ask(RequestTask<T> task) {
    var request = requests.<T>ask();
    if (!offer(requestSlots, () -> put(request, task))) {
      request.fail(Kind.NOT_NOW, "too many operations wait");
    }
    return request.response().minimalCompletionStage();
  }

  /** Queues a task for the Raft thread, or returns false if it gets no slot. */
  private boolean offer(Semaphore slots, Runnable task) {
    if (!slots.tryAcquire()) {
      return false;
    }
    thread.execute(() -> {
      slots.release();
      task.run();
    });
    return true;
  }

  private interface RequestTask<T> {
    void put(MicroRaftNodeRunner to, PendingRequest<T> request);
  }

  private <T> void put(PendingRequest<T> request, RequestTask<T> task) {
    if (run == null) {
      request.fail(Kind.NOT_NOW, "the member does not work now");
    } else {
      turn(now -> task.put(now, request));
    }
  }

  /**
   * Completes the request with the future's result. Completion is deferred until the Raft task that
   * produced the result has ended.
   */
  private <T> void settle(
      MicroRaftNodeRunner in, CompletableFuture<T> future, PendingRequest<T> request) {
    // If the future has already failed, MicroRaft appended nothing, so the request had no effect.
    var atOnce = future.isDone();
    request.begun().set(!atOnce);
    future.whenComplete((result, e) -> in.afterwards(() -> request.settle(result, e, atOnce)));
  }

  @Override
  public CompletionStage<Applied> propose(byte[] operation) {
    if (operation.length > MAX_OPERATION_BYTES) {
      var reason = "an operation of %d bytes is too large".formatted(operation.length);
      return CompletableFuture.failedStage(new ConsensusException(Kind.REFUSED, reason));
    }
    var own = operation.clone();
    return ask((run, request) -> settle(run, run.replicate(own), request));
  }

  @Override
  public CompletionStage<Long> confirmLeadership(Duration limit) {
    return this.<Long>ask((run, request) -> {
      request.begun().set(true);
      thread.schedule(
          () -> request.fail(Kind.UNKNOWN, "no majority answered in " + limit), limit.toNanos());
      // A leadership check has no side effects, so its failure never has an unknown outcome.
      run.confirmLeadership()
          .whenComplete((index, e) -> run.afterwards(() -> request.settle(index, e, true)));
    });
  }

  @Override
  public CompletionStage<Void> awaitApplied(long index, Duration limit) {
    var request = requests.<Void>ask();
    thread.execute(() -> {
      if (published.view().applied() >= index) {
        request.complete(null);
      } else {
        awaiting.computeIfAbsent(index, _ -> new ArrayList<>()).add(request);
        thread.schedule(() -> timeOut(index, request, limit), limit.toNanos());
      }
    });
    return request.response().minimalCompletionStage();
  }

  private void timeOut(long index, PendingRequest<?> request, Duration limit) {
    awaiting.computeIfPresent(
        index,
        (_, waiting) -> {
          waiting.remove(request);
          return waiting.isEmpty() ? null : waiting;
        });
    request.fail(Kind.UNKNOWN, "entry %d is not applied after %s".formatted(index, limit));
  }

  @Override
  public CompletionStage<Void> change(MembershipChange change) {
    return askWithoutResult(run -> run.changes().make(change));
  }

  @Override
  public CompletionStage<Void> transferLeadership(MemberId to) {
    return askWithoutResult(run -> run.changes().transferLeadership(to));
  }

  @Override
  public CompletionStage<Void> snapshot() {
    return askWithoutResult(MicroRaftNodeRunner::snapshot);
  }

  private CompletionStage<Void> askWithoutResult(
      Function<MicroRaftNodeRunner, CompletableFuture<?>> operation) {
    return ask((run, request) -> settle(run, operation.apply(run).thenRun(() -> {}), request));
  }

  // --- messages and shutdown

  @Override
  public void receive(byte[] message) {
    switch (codec.decode(message)) {
      case RaftCodec.Incoming.Foreign _ -> invalidMessages.incrementAndGet();
      case RaftCodec.Incoming.Damaged(var reason) -> {
        LOG.debug("Dropping a malformed Raft message: {}", reason);
        invalidMessages.incrementAndGet();
      }
      case RaftCodec.Incoming.Message(var decoded, var ofSender) ->
          offer(messageSlots, () -> turn(now -> now.handle(decoded, ofSender)));
    }
  }

  @Override
  public CompletionStage<Void> stop() {
    thread.execute(() -> end(idle(new RaftMemberStatus.Condition.Stopped())));
    return ended.minimalCompletionStage();
  }
}
