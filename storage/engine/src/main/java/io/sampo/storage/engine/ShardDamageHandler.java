package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.search.ReadRecovery;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Acts on the damaged files of an open shard, whether a read, a write, a merge or a scrub has found
 * them. An index file is derived from the points, so it is discarded and rebuilt. Damage to any
 * other file makes the shard fail. Thread-safe.
 */
final class ShardDamageHandler implements ReadRecovery {
  /** A row that was just read stays in the page cache, where a bad sector cannot change it. */
  static final Duration TRUST_TIME = Duration.ofMinutes(1);

  /** A bug that fails every request may keep the disk busy for a tenth of the time. */
  private static final int PAUSE_FACTOR = 9;

  private final InstantSource clock;
  private final ShardState state;
  private final ShardOptimizer optimizer;
  private final Runnable rebuildIndexes;
  private final ShardIntegrityChecker integrity;
  private final Consumer<StorageFailure> findings;
  private volatile boolean isDamaged;
  private volatile Instant lastExpiry = Instant.EPOCH;

  private final List<Consumer<StorageFailure>> listeners = new CopyOnWriteArrayList<>();

  /** Guarded by {@code this}. */
  private long resumeNanos = System.nanoTime();

  ShardDamageHandler(
      ShardState state,
      EngineSettings settings,
      ShardOptimizer optimizer,
      Runnable rebuildIndexes) {
    this.state = state;
    this.optimizer = optimizer;
    this.rebuildIndexes = rebuildIndexes;
    clock = settings.clock();
    findings = settings.damage();
    integrity = new ShardIntegrityChecker(settings.disk(), state.writer().folder());
  }

  /** Has responses verify their rows again, once per {@link #TRUST_TIME}. Call it periodically. */
  void expireVerifications() {
    var now = clock.instant();
    if (Duration.between(lastExpiry, now).abs().compareTo(TRUST_TIME) >= 0) {
      lastExpiry = now;
      state.segments().forEach(segment -> segment.rows().forgetReturned());
    }
  }

  /** Adds a listener for damage that makes the shard fail, and calls it if that has happened. */
  void listen(Consumer<StorageFailure> listener) {
    state.runLocked(() -> {
      listeners.add(listener);
      var earlier = state.failure();
      if (earlier != null && earlier.failure() instanceof StorageFailure.Corrupt damage) {
        listener.accept(damage);
      }
    });
  }

  /** Acts on a storage error if damage has caused it. Ignores others, such as a full disk. */
  void report(StorageException failure) {
    integrity
        .damagedIndex(failure.failure())
        .ifPresentOrElse(
            file -> discardIndex(file, failure), () -> failIfCorrupt(missingAsDamage(failure)));
  }

  /** A file that has vanished stays readable through its mapping, but only until a restart. */
  private StorageException missingAsDamage(StorageException failure) {
    return failure.failure() instanceof StorageFailure.Lost(var path, _)
            && integrity.isMissing(path)
            && files().anyMatch(file -> file.path().equals(path))
        ? new StorageException(new StorageFailure.Corrupt(path, 0, "the file is missing"), failure)
        : failure;
  }

  private Stream<AppendFile> files() {
    return state.segments().flatMap(segment -> segment.files().values().stream());
  }

  /** Returns true if damage has made the shard fail. */
  boolean isDamaged() {
    return isDamaged;
  }

  @Override
  public boolean recover(Throwable error) {
    var damage = reportCauseOf(error, this::findDamageUnlessPaused);
    var fatal = isDamaged ? state.failure() : damage.filter(one -> !isOfIndex(one)).orElse(null);
    if (fatal != null) {
      throw fatal;
    }
    if (damage.isEmpty()) {
      state.segments().forEach(InlineCopier::dropAll); // they are not among the verified files
    }
    return damage.isPresent();
  }

  /** Reports and returns the storage error behind an error of any type, if there is one. Blocks. */
  Optional<StorageException> reportCauseOf(Throwable error) {
    return reportCauseOf(error, ShardDamageHandler::findDamage);
  }

  private Optional<StorageException> reportCauseOf(
      Throwable error, Function<Stream<AppendFile>, Optional<StorageException>> search) {
    try (var _ = state.holdFiles()) {
      var cause =
          error instanceof StorageException named
              ? Optional.of(blame(named))
              : search.apply(files());
      cause.ifPresent(this::report);
      return cause;
    }
  }

  /**
   * Verifies the files, smallest first, until one is damaged. That finds the damage behind an error
   * that names no file: a file can be damaged after it was verified, which can cause any exception,
   * and an unreadable mapped page causes an {@link InternalError}. Blocks.
   */
  private static Optional<StorageException> findDamage(Stream<AppendFile> suspects) {
    var files =
        suspects
            .map(file -> Map.entry(file.lengthBytes(), file))
            .sorted(Map.Entry.comparingByKey());
    try {
      files.forEach(file -> file.getValue().verify());
      return Optional.empty();
    } catch (StorageException damage) {
      return Optional.of(damage);
    }
  }

  /** Does the same for one caller at a time, but finds nothing during the pause after a miss. */
  private synchronized Optional<StorageException> findDamageUnlessPaused(
      Stream<AppendFile> suspects) {
    long startNanos = System.nanoTime();
    if (startNanos - resumeNanos < 0) {
      return Optional.empty();
    }
    var damage = findDamage(suspects);
    if (damage.isEmpty()) {
      long endNanos = System.nanoTime();
      resumeNanos = endNanos + (endNanos - startNanos) * PAUSE_FACTOR;
    }
    return damage;
  }

  /**
   * Finds the file behind a structural error, which names only its segment. A payload's checksum
   * too may fail for another file, if a damaged row points to the wrong bytes.
   */
  private StorageException blame(StorageException failure) {
    if (!(failure.failure() instanceof StorageFailure.Corrupt(var file, _, _))) {
      return failure;
    }
    var suspects =
        state
            .segments()
            .flatMap(segment ->
                file.equals(segment.place().folder())
                    ? segment.files().entrySet().stream()
                        .filter(one -> !SegmentFiles.isDerived(one.getKey()))
                        .map(Map.Entry::getValue)
                    : file.equals(segment.payloads().file().path())
                        ? Stream.of(segment.rows().file())
                        : Stream.empty());
    return findDamage(suspects).orElse(failure);
  }

  /**
   * Makes the shard fail if a storage error has interrupted an operation, and returns that error.
   * After a damaged index, the shard only has to reopen and replay the operation.
   */
  Optional<StorageException> failOperation(Throwable error) {
    var cause =
        reportCauseOf(error)
            .map(found ->
                isOfIndex(found)
                    ? new StorageException(
                        new StorageFailure.Unavailable(
                            state.writer().folder(), found.failure().describe()),
                        found)
                    : found);
    if (!state.hasFailed()) {
      cause.ifPresent(state::fail);
    }
    return cause;
  }

  /** Makes the shard fail outside an operation, and has its owner reopen it. Needs no lock. */
  void fail(StorageException failure) {
    state.fail(failure);
    listeners.forEach(listener -> listener.accept(failure.failure()));
  }

  private boolean isOfIndex(StorageException failure) {
    return integrity.damagedIndex(failure.failure()).isPresent();
  }

  /** Has a damaged index file rebuilt, unless a merge has replaced its segment meanwhile. */
  void discardIndex(Path file, StorageException damage) {
    var owner =
        state
            .segments()
            .filter(segment -> segment.place().folder().equals(file.getParent()))
            .findAny();
    if (owner.isEmpty()) {
      return;
    }
    try {
      owner.get().indexFiles().discard(ShardIntegrityChecker.name(file), damage);
    } catch (StorageException e) {
      failIfCorrupt(e);
      return;
    }
    state.runLocked(() -> optimizer.indexDiscarded(owner.get()));
    rebuildIndexes.run();
  }

  private void failIfCorrupt(StorageException failure) {
    state.runLocked(() -> {
      if (failure.failure() instanceof StorageFailure.Corrupt damage && state.isServing()) {
        state.fail(failure);
        isDamaged = true;
        findings.accept(damage);
        integrity.mark(damage);
        listeners.forEach(listener -> listener.accept(damage));
      }
    });
  }
}
