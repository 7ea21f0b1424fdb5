package io.sampo.node.config;

/**
 * One raw configuration value and its origin.
 *
 * @param path the dotted key
 */
record Entry(String path, Written value, Origin origin) {

  /** The YAML type of a raw value. */
  sealed interface Written {
    /** A single value, not yet parsed. */
    record Scalar(String text) implements Written {}

    /** A list. */
    record Listed() implements Written {}

    /** A mapping. Its keys have their own entries. */
    record Section() implements Written {}

    /** An empty value or {@code null}. */
    record Nothing() implements Written {}
  }
}
