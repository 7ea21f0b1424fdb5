package io.sampo.storage.journal;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.PortableFileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renames the WAL segments that releases up to 0.5.0 named with the digits of their locale, such as
 * Persian. If such a release has begun a second log beside them, that one is current, and they are
 * left alone. A marker tells this from a migration that was interrupted.
 */
final class LocalizedNameMigration {
  static final String MARKER = "renaming";

  private static final Logger LOG = LoggerFactory.getLogger(LocalizedNameMigration.class);
  private static final Pattern NAME = Pattern.compile("([\\p{Nd}&&[^0-9]]{10})\\.log");

  private LocalizedNameMigration() {}

  static void run(Path folder, WalSegmentStore files) throws IOException {
    var localized = new TreeMap<Integer, Path>();
    for (var file : PortableFileNames.children(folder)) {
      var name = NAME.matcher(PortableFileNames.name(file));
      if (name.matches()) {
        localized.put(Integer.parseInt(name.group(1)), file);
      }
    }
    var marker = folder.resolve(MARKER);
    if (!localized.isEmpty() && files.segments().isEmpty()) {
      LocalDisk.INSTANCE.replace(marker, new byte[0]);
    }
    if (LocalDisk.INSTANCE.exists(marker)) {
      LogIndex.destroy(folder.resolve(WalRecovery.INDEX_FOLDER)); // its files have such names too
      for (var segment : localized.entrySet()) {
        Files.move(segment.getValue(), files.path(segment.getKey()));
      }
      files.forceFolder();
      Files.delete(marker);
      files.forceFolder();
    } else if (!localized.isEmpty()) {
      LOG.warn(
          "ignoring the WAL segments {}: an earlier release wrote them in another locale, and then"
              + " began a new WAL without their unflushed writes",
          localized.values());
    }
  }
}
