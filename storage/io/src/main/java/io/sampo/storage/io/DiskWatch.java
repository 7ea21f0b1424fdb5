package io.sampo.storage.io;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Finds out whether a node's volume still completes writes. Thread-safe, and never blocks.
///
/// A *sync* is a completed fsync, of the WAL or of a probe. A *probe* overwrites and fsyncs one
/// block on a thread of its own. It runs after three seconds without a sync, so a busy node needs
/// none.
///
/// | state | when |
/// |---|---|
/// | `STALLED` | A probe is running, and there has been no sync for the stall limit since it began. |
/// | `FAILED` | The last probe has failed, or the WAL has stopped after an error. |
/// | `WORKING` | At the start, and after five seconds without either. |
///
/// A slow volume still finishes some sync, and a full one has answered, so both are `WORKING`. Time
/// passes only in {@link #tick}, and at most a second per call, so a paused or starved process does
/// not blame its disk.
///
/// Invariant: at most one probe runs, so a hung volume blocks one thread and no more. See
/// `docs/contributing/protocols.md#health` for what follows from the state.
public final class DiskWatch {
  /** Whether the volume completes writes. */
  public enum State {
    WORKING,
    STALLED,
    FAILED
  }

  private static final String PROBE_FILE = ".probe";
  private static final int PROBE_BYTES = 4096;
  private static final long PROBE_AFTER_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long MAX_STEP_NANOS = Duration.ofSeconds(1).toNanos();

  /** How long a volume must work again. It keeps one that comes and goes out of service. */
  private static final long RECOVERY_NANOS = Duration.ofSeconds(5).toNanos();

  private final Runnable probe;
  private final Executor prober;
  private final long stallLimitNanos;
  private volatile boolean hasSynced;
  private volatile State state = State.WORKING;

  // Guarded by this.
  private @Nullable String probeError;
  private @Nullable String walError;
  private boolean isProbing;
  private long tickedNanos;

  /** The time since the last sync, or since the running probe began if that is later. */
  private long quietNanos = PROBE_AFTER_NANOS;

  /** The time since the volume last failed or kept a probe waiting. */
  private long calmNanos;

  DiskWatch(Runnable probe, Executor prober, Duration stallLimit, long nowNanos) {
    this.probe = probe;
    this.prober = prober;
    this.stallLimitNanos = stallLimit.toNanos();
    this.tickedNanos = nowNanos;
  }

  /**
   * Creates the watch of a storage folder.
   *
   * @param prober runs one probe at a time, which may block for ever
   */
  public static DiskWatch of(
      Disk disk, Path folder, Executor prober, Duration stallLimit, long nowNanos) {
    var file = folder.resolve(PROBE_FILE);
    return new DiskWatch(() -> overwrite(disk, file), prober, stallLimit, nowNanos);
  }

  private static void overwrite(Disk disk, Path path) {
    try (var file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
      file.write(ByteBuffer.allocate(PROBE_BYTES), 0);
      file.force();
    }
  }

  /** Returns the state at the last {@link #tick}. */
  public State state() {
    return state;
  }

  /** Returns the error that makes the volume count as failed, while it lasts. */
  public synchronized Optional<String> error() {
    return Optional.ofNullable(probeError != null ? probeError : walError);
  }

  /** Records a completed fsync of the WAL. */
  public void onSync() {
    hasSynced = true;
  }

  /** Records the error after which the WAL takes no writes, or {@code null} when it does again. */
  public synchronized void setWalError(@Nullable String error) {
    walError = error;
  }

  /** Makes the next tick start a probe, because some writer has failed. */
  public synchronized void suspect() {
    hasSynced = false;
    quietNanos = isProbing ? quietNanos : PROBE_AFTER_NANOS;
  }

  /** Updates the state, and starts a probe if one is due. Call it at least once a second. */
  public void tick(long nowNanos) {
    if (advance(nowNanos)) {
      prober.execute(this::runProbe);
    }
  }

  /** Returns true if a probe must start. */
  private synchronized boolean advance(long nowNanos) {
    long step = Math.min(nowNanos - tickedNanos, MAX_STEP_NANOS);
    tickedNanos = nowNanos;
    quietNanos = hasSynced ? 0 : quietNanos + step;
    hasSynced = false;
    boolean hasFailed = probeError != null || walError != null;
    calmNanos = hasFailed || (isProbing && quietNanos > PROBE_AFTER_NANOS) ? 0 : calmNanos + step;
    if (isProbing && quietNanos >= stallLimitNanos) {
      state = State.STALLED;
      calmNanos = 0;
    } else if (hasFailed) {
      state = State.FAILED;
    } else if (calmNanos >= RECOVERY_NANOS) {
      state = State.WORKING;
    }
    // After a failed probe, only another one can show that the volume works again.
    if (isProbing || (quietNanos < PROBE_AFTER_NANOS && probeError == null)) {
      return false;
    }
    isProbing = true;
    quietNanos = 0;
    return true;
  }

  private void runProbe() {
    String error = null;
    try {
      probe.run();
    } catch (StorageException e) {
      error = e.isDiskFull() ? null : e.getMessage();
    } finally {
      endProbe(error);
    }
  }

  private synchronized void endProbe(@Nullable String error) {
    assert isProbing : "two probes have run at once";
    isProbing = false;
    probeError = error;
    quietNanos = 0;
  }
}
