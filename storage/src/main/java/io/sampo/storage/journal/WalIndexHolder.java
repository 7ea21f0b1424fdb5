package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the current WAL index, which the commit loop replaces if it breaks. */
final class WalIndexHolder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WalIndexHolder.class);

  private final WalSegmentStore files;
  private final JournalSettings settings;
  private volatile LogIndex current;

  WalIndexHolder(WalSegmentStore files, JournalSettings settings, LogIndex index) {
    this.files = files;
    this.settings = settings;
    this.current = index;
  }

  LogIndex current() {
    return current;
  }

  /** Reopens or rebuilds the WAL index, and verifies that the log still ends at {@code end}. */
  void reopen(LogPosition end) throws IOException {
    close();
    var recovered = new WalRecovery(files, settings).recover();
    current = recovered.index();
    current.apply(List.of(), recovered.end(), true);
    if (!recovered.end().indexed().equals(end)) {
      throw new StorageException(
          new StorageFailure.Corrupt(
              files.path(end.segment()), end.offset(), "the WAL was modified while it was open"));
    }
  }

  @Override
  public void close() {
    try {
      current.close();
    } catch (StorageException e) {
      LOG.debug("failed to close the WAL index", e);
    }
  }
}
