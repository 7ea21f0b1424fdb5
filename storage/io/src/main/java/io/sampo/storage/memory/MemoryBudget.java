package io.sampo.storage.memory;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The part of the heap that requests, unapplied writes and indexes share. Each owner {@linkplain
 * #open opens} a {@link Reservation} and grows it before allocating. Thread-safe.
 *
 * <p>An owner whose bytes do not fit waits, oldest reservation first. Three rules guarantee
 * progress under overload. Small requests bypass the queue and have their own share. If the oldest
 * waiter needs memory that other waiters hold, the youngest of them is rejected. Only one request
 * at a time may block a thread, so that the others have threads to finish on.
 *
 * <p>Indexes give way to requests and builds: while one waits, a background thread {@linkplain
 * IndexSpiller moves indexes to files}. Until that ends, only an owner that would not fit without
 * any indexes is rejected early.
 */
public final class MemoryBudget {
  /** How long an owner waits for memory before it gets a retryable error. */
  public static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /** The heap that an idle node needs for itself, with room for the garbage collector. */
  private static final long BASE_HEAP_BYTES = 48L << 20;

  /** How often a request's wait starts over because indexes are still moving to files. */
  private static final int MAX_WAIT_EXTENSIONS = 2;

  /** How often one spill returns to owners that were busy or have grown again. */
  private static final int MAX_SPILL_ROUNDS = 100;

  private static final String REMEDY =
      "raise the heap (SAMPO_JAVA_OPTS=-Xmx...) or service.memory_budget_percent";

  /** The purpose of a memory reservation, which determines its share of the heap budget. */
  public enum Use {
    /** The body, scratch space and response of one request. */
    REQUEST("the request"),
    /** Writes that are accepted and not yet applied. */
    WRITE_BACKLOG("the write"),
    /** Scratch space of a merge or an index build. */
    BUILD("the build"),
    /** Indexes and other long-lived heap data. Reserving it succeeds or fails without waiting. */
    INDEX("the index");

    private final String subject;

    Use(String subject) {
      this.subject = subject;
    }

    /** Returns the label used in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Waiter(Share share, long bytes, boolean blocks, CompletableFuture<Void> result) {}

  /** The result of waiting for memory: a rejection, or {@code null} if the bytes were granted. */
  private record Outcome(Waiter waiter, @Nullable Rejection error) {}

  private final long limitBytes;
  private final Duration maxWait;
  private final AtomicLong opened = new AtomicLong();
  private final AtomicLong rejections = new AtomicLong();

  /** The reserved bytes per purpose. Also the lock that guards waiters and reservations. */
  private final MemoryBudgetUsageTracker ledger;

  /**
   * The requests that are waiting for memory, oldest reservation first. The server's limit on
   * concurrent requests bounds this list.
   */
  private final List<Waiter> waiters = new ArrayList<>();

  private final IndexSpiller spiller;
  private final Executor spillExecutor;
  private boolean isSpilling;

  /** Creates a budget that spills on a thread of its own, as all pools may be waiting for it. */
  public MemoryBudget(long limitBytes, Duration maxWait) {
    this(limitBytes, maxWait, task -> Thread.ofPlatform().daemon().name("sampo-spill").start(task));
  }

  /** Creates a budget whose {@code spillExecutor} must not run tasks on the submitting thread. */
  public MemoryBudget(long limitBytes, Duration maxWait, Executor spillExecutor) {
    this.limitBytes = limitBytes;
    this.maxWait = maxWait;
    this.ledger = new MemoryBudgetUsageTracker(limitBytes);
    this.spillExecutor = spillExecutor;
    this.spiller = new IndexSpiller(ledger.capacity(Use.INDEX, 0), () -> usedBytes(Use.INDEX));
  }

  /**
   * Returns a budget sized at {@code percent} percent of the available heap. The available heap
   * excludes what an idle node needs for itself.
   */
  public static MemoryBudget ofHeap(long heapBytes, int percent) {
    return new MemoryBudget(
        Math.max(heapBytes - BASE_HEAP_BYTES, heapBytes / 4) / 100 * percent, MAX_WAIT);
  }

  /** Returns a budget that counts usage but never rejects. */
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE / 4, MAX_WAIT);
  }

  /** Opens an empty memory reservation, which the caller must close. */
  public Reservation open(Use use) {
    return new Share(use, opened.getAndIncrement());
  }

  public IndexSpiller spiller() {
    return spiller;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes(Use use) {
    synchronized (ledger) {
      return ledger.used(use);
    }
  }

  /** Returns true if indexes and caches, with these bytes more, take at most an eighth. */
  public boolean hasRoomForCache(long bytes) {
    return usedBytes(Use.INDEX) + bytes <= limitBytes / 8;
  }

  /** Returns the number of requests, writes and builds that are waiting for memory. */
  public int waiting() {
    synchronized (ledger) {
      return waiters.size();
    }
  }

  /** Returns the number of denied reservations since startup. */
  public long rejections() {
    return rejections.get();
  }

  /**
   * Grows a reservation and returns {@code null} if the memory is available now. Otherwise queues
   * the request and returns a future that completes when it is granted or rejected.
   */
  private @Nullable CompletableFuture<Void> request(Share share, long bytes, boolean blocks) {
    Waiter waiter;
    synchronized (ledger) {
      if (grantNow(share, bytes)) {
        return null;
      }
      waiter = new Waiter(share, bytes, blocks, new CompletableFuture<>());
      waiters.add(waiter);
      waiters.sort(Comparator.comparingLong(each -> each.share.sequence));
      if (gainsFromSpill(waiter)) {
        startSpill();
      }
    }
    settle();
    startTimer(waiter, share.use == Use.REQUEST ? MAX_WAIT_EXTENSIONS : 0);
    return waiter.result;
  }

  private void startTimer(Waiter waiter, int extensions) {
    if (!waiter.result.isDone()) {
      var timer = new CompletableFuture<Void>().orTimeout(maxWait.toNanos(), TimeUnit.NANOSECONDS);
      timer.exceptionallyAsync(_ -> expire(waiter, extensions));
      waiter.result.whenComplete((_, _) -> timer.complete(null));
    }
  }

  private boolean gainsFromSpill(Waiter waiter) {
    var share = waiter.share;
    return (share.use == Use.REQUEST || share.use == Use.BUILD)
        && !share.closed
        && waiter.bytes <= ledger.capacity(share.use, share.heldBytes, 0) - share.heldBytes;
  }

  private void startSpill() {
    if (!isSpilling && spiller.hasOwners()) {
      spillExecutor.execute(this::spill);
      isSpilling = true;
    }
  }

  private void spill() {
    boolean isSatisfied = false;
    try {
      for (int round = 0;
          round < MAX_SPILL_ROUNDS && !isSatisfied && spiller.spillWhile(this::needsSpill);
          round++) {
        isSatisfied = !needsSpill();
      }
    } finally {
      synchronized (ledger) {
        isSpilling = false;
        if (isSatisfied && needsSpill()) {
          startSpill(); // for a waiter that has just arrived
        }
      }
      settle();
    }
  }

  private boolean needsSpill() {
    synchronized (ledger) {
      return spiller.exceedsLowWatermark() || waiters.stream().anyMatch(this::gainsFromSpill);
    }
  }

  private boolean grantNow(Share share, long bytes) {
    if (share.closed || !ledger.fits(share.use, share.heldBytes, bytes)) {
      return false;
    }
    for (var other : waiters) {
      if (other.share.sequence < share.sequence && holdsBack(other, share, bytes)) {
        return false;
      }
    }
    share.add(bytes);
    return true;
  }

  /** Returns true if this memory request must queue behind the older waiter. */
  private static boolean holdsBack(Waiter older, Share share, long bytes) {
    return older.share.use == share.use
        && !(share.use == Use.REQUEST && MemoryBudgetUsageTracker.isSmall(share.heldBytes + bytes));
  }

  private @Nullable Void expire(Waiter waiter, int extensions) {
    boolean waited;
    synchronized (ledger) {
      if (isSpilling && extensions > 0) {
        startTimer(waiter, extensions - 1);
        return null;
      }
      waited = waiters.remove(waiter);
    }
    if (waited) {
      complete(new Outcome(waiter, overloaded(waiter.share)));
      settle();
    }
    return null;
  }

  /**
   * Grants memory to the waiting requests that now fit. Rejects those that can never be granted or
   * that would deadlock.
   */
  private void settle() {
    var outcomes = new ArrayList<Outcome>();
    synchronized (ledger) {
      for (var waiter : List.copyOf(waiters)) {
        var error =
            isSpilling && gainsFromSpill(waiter)
                ? null
                : permanentError(waiter.share, waiter.bytes);
        if (error != null || grantNow(waiter.share, waiter.bytes)) {
          waiters.remove(waiter);
          outcomes.add(new Outcome(waiter, error));
        }
      }
      for (var victim = victim(); victim != null; victim = victim()) {
        waiters.remove(victim);
        outcomes.add(new Outcome(victim, overloaded(victim.share)));
      }
    }
    outcomes.forEach(this::complete);
  }

  /**
   * Picks the waiting request to reject in order to avoid a memory deadlock; {@code null} if none.
   */
  private @Nullable Waiter victim() {
    if (isSpilling) {
      return null;
    }
    var requests = waiters.stream().filter(waiter -> waiter.share.use == Use.REQUEST).toList();
    var blocking = requests.stream().filter(Waiter::blocks).toList();
    if (blocking.size() > 1) {
      return blocking.getLast();
    }
    if (requests.isEmpty()) {
      return null;
    }
    var oldest = requests.getFirst();
    var holders =
        requests.stream()
            .filter(waiter -> waiter.share != oldest.share && waiter.share.heldBytes > 0)
            .toList();
    long needed =
        oldest.share.heldBytes
            + oldest.bytes
            + holders.stream().map(Waiter::share).distinct().mapToLong(Share::bytes).sum();
    return !holders.isEmpty() && needed > ledger.capacity(Use.REQUEST, 0)
        ? holders.getLast()
        : null;
  }

  private @Nullable Rejection permanentError(Share share, long bytes) {
    if (share.closed) {
      return new Rejection.Overloaded(share.use.subject + " has already ended");
    }
    long capacity = ledger.capacity(share.use, share.heldBytes);
    if (bytes <= capacity - share.heldBytes) {
      return null;
    }
    return new Rejection.TooLarge(
        "%s needs more than the %d MiB that it can get of this node's memory budget of %d MiB; %s"
            .formatted(share.use.subject, capacity >> 20, limitBytes >> 20, REMEDY));
  }

  private Rejection overloaded(Share share) {
    return new Rejection.Overloaded(
        "this node's memory budget of %d MiB has no room for %s now; retry later"
            .formatted(limitBytes >> 20, share.use.subject));
  }

  private void complete(Outcome outcome) {
    if (outcome.error == null) {
      outcome.waiter.result.complete(null);
    } else {
      rejections.incrementAndGet();
      outcome.waiter.result.completeExceptionally(new RejectedException(outcome.error));
    }
  }

  private final class Share implements Reservation {
    private final Use use;
    private final long sequence;
    private long heldBytes;
    private boolean closed;

    Share(Use use, long sequence) {
      this.use = use;
      this.sequence = sequence;
    }

    private void add(long bytes) {
      heldBytes += bytes;
      ledger.add(use, bytes);
      if (use == Use.INDEX && spiller.exceedsHighWatermark()) {
        startSpill();
      }
    }

    @Override
    public void grow(long bytes) {
      var pending = request(this, checked(bytes), true);
      if (pending != null) {
        Futures.joinUnwrapped(pending);
      }
    }

    @Override
    public CompletableFuture<Void> growAsync(long bytes) {
      var pending = request(this, checked(bytes), false);
      return pending == null ? CompletableFuture.completedFuture(null) : pending;
    }

    @Override
    public boolean tryGrow(long bytes) {
      synchronized (ledger) {
        return grantNow(this, checked(bytes));
      }
    }

    @Override
    public boolean isClosed() {
      synchronized (ledger) {
        return closed;
      }
    }

    @Override
    public void force(long bytes) {
      synchronized (ledger) {
        if (!closed) {
          add(checked(bytes));
        }
      }
    }

    @Override
    public void shrink(long bytes) {
      release(checked(bytes), false);
    }

    @Override
    public long bytes() {
      synchronized (ledger) {
        return heldBytes;
      }
    }

    @Override
    public void close() {
      release(Long.MAX_VALUE, true);
    }

    private void release(long bytes, boolean close) {
      synchronized (ledger) {
        closed |= close;
        add(-Math.min(bytes, heldBytes));
        if (waiters.isEmpty()) {
          return;
        }
      }
      settle();
    }

    private static long checked(long bytes) {
      if (bytes < 0) {
        throw new IllegalArgumentException("negative number of bytes: " + bytes);
      }
      return bytes;
    }
  }
}
