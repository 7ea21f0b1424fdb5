package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows a job through the catalog's versions, and accepts the one in which it has ended.
 * Thread-safe.
 */
public final class RestoreOutcome implements Predicate<CatalogState> {
  private final UUID job;
  private final List<String> collections;
  private int position;
  private long index;
  private boolean started;
  private boolean ended;
  private @Nullable Rejection error;

  public RestoreOutcome(UUID job, List<String> collections) {
    this.job = job;
    this.collections = collections;
  }

  /** Notes that the catalog has the job from {@code startIndex} on. */
  public synchronized void startedBy(long startIndex) {
    started = true;
    index = Math.max(index, startIndex);
  }

  /** Accepts every further version, because the job has not started. */
  public synchronized void cancel() {
    ended = true;
  }

  @Override
  public synchronized boolean test(CatalogState state) {
    if (state.index() >= index) {
      index = state.index();
      follow(state);
    }
    return ended;
  }

  private void follow(CatalogState state) {
    while (!ended) {
      var name = collections.get(position);
      var restore =
          state
              .resolve(name)
              .map(CollectionEntry::restore)
              .filter(last -> last.job().id().equals(job))
              .orElse(null);
      if (restore == null) {
        ended = started;
        if (ended && error == null) {
          error =
              new Rejection.NotFound(
                  "Collection `" + name + "` was deleted or replaced during its restore");
        }
        return;
      }
      started = true;
      var stage = restore.stage();
      error = stage.isRunning() && stage != RestoreStage.DISCARDING ? null : restore.error();
      if (stage.isRunning()) {
        return;
      }
      ended = stage != RestoreStage.FINISHED || ++position == collections.size();
    }
  }

  /** Throws the error with which the job has ended, if any. */
  public synchronized void requireSuccess() {
    if (error != null) {
      throw new RejectedException(error);
    }
  }
}
