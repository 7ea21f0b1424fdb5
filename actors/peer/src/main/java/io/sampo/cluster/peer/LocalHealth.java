package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.DiskWatch;
import io.sampo.storage.journal.JournalListener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/** This node's own {@link PeerHealth}. One thread updates it, and any may read it. */
final class LocalHealth {
  private final DiskWatch watch;
  private final DiskBudget budget;
  private final boolean isInRecoveryMode;
  private volatile boolean isCold;
  private volatile PeerHealth health;
  private long sinceNanos;

  /** {@code prober} runs the probes of the disk, which may block for ever. */
  LocalHealth(LocalNodeSettings settings, Disk disk, Executor prober) {
    sinceNanos = settings.scheduler().nanoTime();
    watch =
        DiskWatch.of(
            disk,
            settings.storagePath(),
            prober,
            settings.get(StorageKeys.DISK_STALL_LIMIT),
            sinceNanos);
    budget = settings.diskBudget();
    isInRecoveryMode = settings.get(StorageKeys.RECOVERY_MODE).isPresent();
    health =
        new PeerHealth(
            PeerHealth.Contact.HEARD, PeerHealth.Report.NORMAL.with(mode()), Duration.ZERO);
  }

  /** Returns the health at the last update. */
  PeerHealth get() {
    return health;
  }

  /** Returns the error that makes the disk count as failed, if there is one. */
  Optional<String> diskError() {
    return watch.error();
  }

  void setCold(boolean cold) {
    isCold = cold;
  }

  /** Has the disk probed at once, because a writer has failed. */
  void suspectDisk() {
    watch.suspect();
  }

  /** Returns the state of the disk now. Call it before each update. Never blocks. */
  PeerHealth.Disk checkDisk(long nowNanos) {
    watch.tick(nowNanos);
    return switch (watch.state()) {
      case STALLED -> PeerHealth.Disk.STALLED;
      case FAILED -> PeerHealth.Disk.FAILED;
      case WORKING ->
          switch (budget.level()) {
            case OK -> PeerHealth.Disk.OK;
            case LOW -> PeerHealth.Disk.LOW;
            case FULL -> PeerHealth.Disk.FULL;
          };
    };
  }

  /** Sets the health. Call it at least once a second. */
  void update(
      PeerHealth.Contact contact,
      PeerHealth.Disk disk,
      PeerHealth.Metadata metadata,
      long nowNanos) {
    var report = new PeerHealth.Report(disk, metadata, mode());
    if (contact != health.contact() || !report.equals(health.report())) {
      sinceNanos = nowNanos;
    }
    health = new PeerHealth(contact, report, Duration.ofNanos(nowNanos - sinceNanos));
  }

  private PeerHealth.Mode mode() {
    if (isInRecoveryMode) {
      return PeerHealth.Mode.RECOVERY;
    }
    return isCold ? PeerHealth.Mode.COLD : PeerHealth.Mode.NORMAL;
  }

  /** Returns a listener that also tells the watch of the disk how the WAL fares. */
  JournalListener watching(JournalListener listener) {
    return new JournalListener() {
      @Override
      public void forced(long nanos) {
        watch.onSync();
        listener.forced(nanos);
      }

      @Override
      public void committed(int writes, int events, long bytes) {
        listener.committed(writes, events, bytes);
      }

      @Override
      public void historyRetained(long bytes) {
        listener.historyRetained(bytes);
      }

      @Override
      public void stopped(String error) {
        watch.setWalError(error);
      }

      @Override
      public void resumed() {
        watch.setWalError(null);
      }
    };
  }
}
