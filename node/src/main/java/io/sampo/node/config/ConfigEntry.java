package io.sampo.node.config;

import java.util.List;
import java.util.Optional;

/**
 * One raw configuration value with its dotted key.
 *
 * @param origin the file and line, or the environment variable, as an error names it
 */
record ConfigEntry(String path, RawValue value, String origin) {

  /** The YAML type of a raw value. */
  sealed interface RawValue {
    /** A single value, not yet parsed. */
    record Scalar(String text) implements RawValue {}

    /** A list, with its elements if all are scalars. */
    record Sequence(Optional<List<String>> scalars) implements RawValue {}

    /** A YAML mapping. Each nested key is stored as a separate configuration entry. */
    record Section() implements RawValue {}

    /** An empty value, or {@code ~}, {@code null}, {@code Null} or {@code NULL} without quotes. */
    record Null(String spelling) implements RawValue {
      /** Returns true if Qdrant reads the spelling as text, against YAML's core schema. */
      boolean isTextInQdrant() {
        return spelling.equals("Null") || spelling.equals("NULL");
      }

      /** Returns true if releases up to 0.5.0 read the spelling as text. */
      boolean wasText() {
        return spelling.equals("~") || isTextInQdrant();
      }
    }
  }
}
