package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Erases the events of deleted replicas from a WAL that no journal has open, such as that of a
 * peer's former membership. Like {@link WalEraser}, it replaces whole segments atomically, and
 * moves no record. It discards the index, which the next start on that folder rebuilds.
 */
public final class ClosedWalEraser {
  private ClosedWalEraser() {}

  /**
   * Erases the events of the persistence ids that are deleted. Blocks.
   *
   * @return the persistence ids that still have events
   * @throws StorageException if a journal has the folder open, or on a disk error
   */
  public static Set<String> erase(Path folder, Predicate<String> isDeleted) {
    var kept = new HashSet<String>();
    try (var files = DiskWalSegmentStore.open(folder)) {
      files.deleteDraft();
      for (int segment : files.segments()) {
        var doomed = new ArrayList<RecordLocation>();
        var reader = new WalSegmentReader(files, segment);
        for (var item = reader.next(); item != null; item = reader.next()) {
          if (item instanceof LogRecord record && record.isEvent()) {
            if (isDeleted.test(record.persistenceId())) {
              doomed.add(record.location());
            } else {
              kept.add(record.persistenceId());
            }
          }
        }
        if (!doomed.isEmpty()) {
          LogIndex.destroy(folder.resolve(WalRecovery.INDEX_FOLDER));
          LogIndex.destroy(folder.resolve(WalIndexOpener.NATIVE_INDEX_FOLDER));
          rewrite(files, segment, doomed);
        }
      }
    } catch (IOException e) {
      throw StorageException.of(folder, e);
    }
    return kept;
  }

  private static void rewrite(WalSegmentStore files, int segment, List<RecordLocation> doomed)
      throws IOException {
    try (var draft = files.createDraft()) {
      int copied = 0;
      for (var at : doomed) {
        copy(files, segment, copied, at.offset(), draft);
        var record = files.read(segment, at.offset(), at.length());
        RecordWriter.erase(record, 0, at.length());
        draft.write(record, at.offset());
        copied = at.offset() + at.length();
      }
      copy(files, segment, copied, (int) files.size(segment), draft);
      draft.force();
    }
    files.replaceWithDraft(segment);
    files.forceFolder();
  }

  private static void copy(WalSegmentStore files, int segment, int from, int to, WalSegmentFile out)
      throws IOException {
    for (int at = from; at < to; at += WalSegmentReader.WINDOW_BYTES) {
      out.write(files.read(segment, at, Math.min(WalSegmentReader.WINDOW_BYTES, to - at)), at);
    }
  }
}
