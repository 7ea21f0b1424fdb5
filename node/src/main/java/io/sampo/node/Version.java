package io.sampo.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The versions that the server reports: its own, and the Qdrant version that clients check. */
final class Version {
  /** Sampo's version. A test keeps it equal to that of the root POM. */
  static final String SAMPO = "0.7.0";

  /** The Qdrant API version that is served. Official clients compare it with their own. */
  static final String WIRE = "1.21.0";

  private Version() {}

  /** Returns this build's Git commit as 40 hex digits, or zeros if it was built without Git. */
  static String commit() {
    try (var resource = Version.class.getResourceAsStream("commit")) {
      return resource == null
          ? "0".repeat(40)
          : new String(resource.readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
