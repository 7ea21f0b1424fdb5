package io.sampo.storage.engine;

import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Presents a shard's sealed segments to the node's {@link PageCache}. Thread-safe. */
final class ShardCacheClient implements PageCache.Client {
  private final EngineSettings settings;
  private final ShardState state;
  private final Runnable maintainIndexes;
  private final AtomicInteger actions = new AtomicInteger();
  private volatile boolean isClosed;

  /** Creates a client. {@code maintainIndexes} applies a new level to the shard's index files. */
  ShardCacheClient(EngineSettings settings, ShardState state, Runnable maintainIndexes) {
    this.settings = settings;
    this.state = state;
    this.maintainIndexes = maintainIndexes;
  }

  List<SegmentView> sealed() {
    return state.view().segments().stream().filter(view -> view.segment().isSealed()).toList();
  }

  /** Has the files placed in the background, after the segments or their settings have changed. */
  void update() {
    if (!isClosed && !sealed().isEmpty()) {
      settings.cache().update(this);
    }
  }

  @Override
  public List<PageCache.Claim> claims() {
    return sealed().stream()
        .map(view ->
            new PageCache.Claim(
                view.segment().cache(),
                SegmentPageCachePolicy.parts(view.segment(), view.indexing()),
                InlineCopier.wantedBytes(view),
                InlineCopier.writtenBytes(view)))
        .toList();
  }

  @Override
  public void whileOpen(Runnable action) {
    actions.incrementAndGet();
    try (var _ = state.holdFiles()) {
      if (!isClosed) {
        action.run();
      }
    } finally {
      actions.decrementAndGet();
    }
  }

  /** Returns true while an action uses the mapped files. */
  boolean isBusy() {
    return actions.get() > 0;
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public void levelChanged() {
    whileOpen(this::applyLevel);
  }

  private void applyLevel() {
    maintainIndexes.run();
    var sealed = sealed();
    sealed.forEach(InlineCopier::dropUnwanted);
    if (sealed.stream().anyMatch(view -> view.segment().cache().level() == CacheLevel.INLINE)) {
      runInBackground(this::writeInlineCopies);
    }
  }

  private synchronized void writeInlineCopies() {
    for (var view : sealed()) {
      InlineCopier.write(view, () -> isClosed || !isCurrent(view.segment()));
    }
    sealed().forEach(InlineCopier::dropUnwanted); // the level may have fallen meanwhile
    update();
  }

  private boolean isCurrent(Segment segment) {
    return state.view().segments().stream().anyMatch(view -> view.segment() == segment);
  }

  /** Runs an action on the mapped files with the shard's merges, unless the shard closes first. */
  void runInBackground(Runnable action) {
    try {
      settings.background().execute(() -> whileOpen(action));
    } catch (RejectedExecutionException _) {
      // The node is shutting down.
    }
  }

  void close() {
    isClosed = true;
    settings.cache().remove(this);
  }
}
