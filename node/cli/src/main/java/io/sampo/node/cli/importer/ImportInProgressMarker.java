package io.sampo.node.cli.importer;

import java.util.UUID;

/**
 * Marks a target collection as being imported, by giving it a special alias. If the alias exists,
 * an interrupted import resumes without asking for confirmation. Deleting the collection also
 * deletes the alias.
 */
final class ImportInProgressMarker {
  private static final String PREFIX = "sampo-import-";

  private ImportInProgressMarker() {}

  static String of(ImportSource source, String sourceName, String targetName) {
    return PREFIX
        + UUID.nameUUIDFromBytes(
            PointJsonCodec.utf8(String.join("\0", source.location(), sourceName, targetName)));
  }

  static boolean matches(String alias) {
    return alias.matches(PREFIX + "[-0-9a-f]{36}");
  }
}
