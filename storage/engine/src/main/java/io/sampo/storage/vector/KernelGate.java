package io.sampo.storage.vector;

import io.sampo.runtime.Backoff;
import io.sampo.storage.system.ThreadPriority;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps callers on scalar kernels until the JIT has optimized their SIMD counterparts. Before
/// that, the Vector API is many times slower than scalar code, and its callers wait for the
/// compiler (see `bin/jvm`). Thread-safe.
///
/// 1. A caller that finds no {@link #compiled} kernels uses the scalar ones. If a training {@link
///    #isDue}, it passes on a *sample*: a call like its own, which shares nothing that is written.
/// 2. A background thread repeats the sample with the SIMD kernels. The sample has the caller's
///    dimension and kind of memory, so the code that is compiled for it also fits the caller.
/// 3. The gate opens for good once the sample is faster with them than with the scalar ones.
///    Otherwise the next training is due after twice as many calls as the last.
///
/// @param <K> the interface of the kernels
public final class KernelGate<K> {
  private static final Logger LOG = LoggerFactory.getLogger(KernelGate.class);

  /** A round has enough calls for the JIT to optimize even a kernel without a loop. */
  static final int CALLS_PER_ROUND = 2_000;

  private static final int MAX_ROUNDS = 10;
  private static final int SCALAR_CALLS = 20;
  static final long FIRST_PAUSE_CALLS = 1_000;
  private static final long MAX_PAUSE_CALLS = 1L << 32;

  private final Supplier<K> simd;
  private final K scalar;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private final AtomicBoolean isTraining = new AtomicBoolean();

  // These need no synchronization: kernels are stateless, and a stale value only delays a step.
  private @Nullable K compiled;
  private long pauseCalls;
  private long callsUntilDue;

  /** Creates a closed gate. Only the training calls {@code simd}, whose classes load slowly. */
  public KernelGate(Supplier<K> simd, K scalar) {
    this(simd, scalar, KernelGate::runInBackground, System::nanoTime);
  }

  KernelGate(Supplier<K> simd, K scalar, Executor executor, LongSupplier nanoTime) {
    this.simd = simd;
    this.scalar = scalar;
    this.executor = executor;
    this.nanoTime = nanoTime;
  }

  /** A training yields to requests, whose own code is still being compiled too. */
  private static void runInBackground(Runnable training) {
    Runnable yielding =
        () -> {
          ThreadPriority.BACKGROUND.adopt();
          training.run();
        };
    Thread.ofPlatform().daemon().name("sampo-kernels").start(yielding);
  }

  /** Returns the SIMD kernels once they are optimized, and {@code null} until then. */
  public @Nullable K compiled() {
    return compiled;
  }

  /** Counts a scalar call. If it returns true, the caller must call {@link #train}. */
  public boolean isDue() {
    return !isTraining.get() && callsUntilDue-- <= 0 && isTraining.compareAndSet(false, true);
  }

  public void train(Consumer<K> sample) {
    executor.execute(() -> {
      try {
        if (open(sample)) {
          return;
        }
      } catch (RuntimeException | InternalError e) {
        LOG.debug("The sample's file was closed or is damaged: {}", e.toString());
      }
      pauseCalls = Backoff.next(pauseCalls, FIRST_PAUSE_CALLS, MAX_PAUSE_CALLS);
      callsUntilDue = pauseCalls;
      isTraining.set(false);
    });
  }

  private boolean open(Consumer<K> sample) {
    var kernels = simd.get();
    for (int round = 0; round < MAX_ROUNDS; round++) {
      if (leastNanos(sample, kernels, CALLS_PER_ROUND) < leastNanos(sample, scalar, SCALAR_CALLS)) {
        compiled = kernels;
        return true;
      }
    }
    return false;
  }

  private long leastNanos(Consumer<K> sample, K kernels, int calls) {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < calls; i++) {
      long start = nanoTime.getAsLong();
      sample.accept(kernels);
      least = Math.min(least, nanoTime.getAsLong() - start);
    }
    return least;
  }
}
