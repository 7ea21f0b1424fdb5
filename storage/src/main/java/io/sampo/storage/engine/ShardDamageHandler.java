package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.segment.EngineSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Acts on the damaged files of an open shard, whether a read, a write, a merge or a scrub has found
 * them. An index file is derived from the points, so it is discarded and rebuilt. Damage to any
 * other file makes the shard fail. Thread-safe.
 */
final class ShardDamageHandler {
  private final ShardState state;
  private final ShardOptimizer optimizer;
  private final Runnable rebuildIndexes;
  private final ShardIntegrityChecker integrity;
  private final DamagedIndexFiles damagedIndexes;

  /** Guarded by the shard's lock. */
  private final List<Consumer<StorageFailure>> listeners = new ArrayList<>();

  ShardDamageHandler(
      ShardState state,
      EngineSettings settings,
      ShardOptimizer optimizer,
      Runnable rebuildIndexes) {
    this.state = state;
    this.optimizer = optimizer;
    this.rebuildIndexes = rebuildIndexes;
    integrity = new ShardIntegrityChecker(settings.disk(), state.writer().folder());
    damagedIndexes = new DamagedIndexFiles(settings.disk(), state.writer().folder());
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
    damagedIndexes
        .causeOf(failure.failure())
        .ifPresentOrElse(file -> discardIndex(file, failure), () -> failIfCorrupt(failure));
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
      owner.get().indexFiles().discard(DamagedIndexFiles.name(file), damage);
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
        integrity.mark(damage);
        listeners.forEach(listener -> listener.accept(damage));
      }
    });
  }
}
