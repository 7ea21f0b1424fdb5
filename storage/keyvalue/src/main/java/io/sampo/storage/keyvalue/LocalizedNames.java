package io.sampo.storage.keyvalue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.io.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Renames the files that the Java LevelDB of releases up to 0.5.0 numbered with the digits of their
 * locale, such as Persian. {@code CURRENT} is rewritten first, so that such a name remains until
 * all is done, and the next start finishes an interrupted migration.
 */
final class LocalizedNames {
  private static final Pattern DIGIT = Pattern.compile("[\\p{Nd}&&[^0-9]]");

  private LocalizedNames() {}

  static void migrate(StoreFolder store) {
    var disk = store.disk();
    var folder = store.databaseOf(false);
    var localized = find(disk, folder);
    if (localized.isEmpty()) {
      return;
    }
    var current = folder.resolve(LevelDb.CURRENT);
    if (disk.exists(current)) {
      disk.replace(current, toAscii(new String(disk.read(current), UTF_8)).getBytes(UTF_8));
    }
    for (var name : localized) {
      var target = PortableFileNames.resolve(folder, toAscii(name));
      if (!disk.exists(target)) {
        ImmutableFileOperations.rename(PortableFileNames.resolve(folder, name), target);
      }
    }
    disk.forceFolder(folder);
  }

  private static List<String> find(Disk disk, Path folder) {
    try {
      return disk.list(folder).stream().filter(DIGIT.asPredicate()).toList();
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return List.of(); // the folder is absent, or StoreSurvey reports its damage
    }
  }

  private static String toAscii(String text) {
    return DIGIT
        .matcher(text)
        .replaceAll(digit -> Integer.toString(Character.digit(digit.group().codePointAt(0), 10)));
  }
}
