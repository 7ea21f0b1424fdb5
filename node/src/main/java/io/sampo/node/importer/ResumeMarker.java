package io.sampo.node.importer;

import java.util.UUID;

/**
 * The alias that marks a collection on the target while an import fills it. It lets an interrupted
 * import resume without confirmation, and disappears with the collection.
 */
final class ResumeMarker {
  private static final String PREFIX = "sampo-import-";

  private ResumeMarker() {}

  static String of(ImportSource source, String sourceName, String targetName) {
    return PREFIX
        + UUID.nameUUIDFromBytes(
            PointJson.utf8(String.join("\0", source.location(), sourceName, targetName)));
  }

  static boolean matches(String alias) {
    return alias.matches(PREFIX + "[-0-9a-f]{36}");
  }
}
