package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;

/** Holds the current WAL index, which the commit loop replaces if it breaks. */
final class WalIndexHolder implements AutoCloseable {
  /** A reader's first wait may end with a commit that began before the index broke. */
  private static final int READ_ATTEMPTS = 3;

  private final WalSegmentStore files;
  private final JournalSettings settings;
  private final Runnable awaitCommit;
  private volatile LogIndex current;

  /** True while the files of a discarded index may still exist. */
  private boolean isDiscarded;

  /** {@code awaitCommit} blocks until the commit loop has handled one more request. */
  WalIndexHolder(
      WalSegmentStore files, JournalSettings settings, LogIndex index, Runnable awaitCommit) {
    this.awaitCommit = awaitCommit;
    this.files = files;
    this.settings = settings;
    this.current = index;
  }

  LogIndex current() {
    return current;
  }

  /** Runs a lookup, and repeats it on the restored index if it fails. Not for the commit loop. */
  <T> T read(Function<LogIndex, T> lookup) {
    for (int attempt = 1; attempt < READ_ATTEMPTS; attempt++) {
      try {
        return lookup.apply(current);
      } catch (StorageException _) {
        awaitCommit.run();
      }
    }
    return lookup.apply(current);
  }

  /**
   * Reopens or rebuilds the WAL index, and verifies that the log still ends at {@code end}.
   *
   * @return the damage that was found in the log
   */
  List<WalHole> reopen(LogPosition end) throws IOException {
    close();
    destroyIfDiscarded();
    var highest = new HashMap<String, Long>();
    current.states().forEach((pid, state) -> highest.put(pid, state.highest));
    var recovered = WalRecovery.whileOpen(files, settings, end, highest);
    current = recovered.index();
    current.apply(List.of(), recovered.end(), true);
    if (!recovered.end().indexed().equals(end)) {
      throw StorageException.corrupt(
          files.path(end.segment()), end.offset(), "the WAL was modified while it was open");
    }
    return recovered.holes();
  }

  /** Deletes the index as far as the disk allows, so that it is rebuilt. */
  void discard() {
    close();
    isDiscarded = true;
    try {
      destroyIfDiscarded();
    } catch (StorageException _) {
      // The reopening tries again.
    }
  }

  private void destroyIfDiscarded() {
    if (isDiscarded) {
      LogIndex.destroy(settings.folder().resolve(WalRecovery.INDEX_FOLDER));
      isDiscarded = false;
    }
  }

  @Override
  public void close() {
    current.release();
  }
}
