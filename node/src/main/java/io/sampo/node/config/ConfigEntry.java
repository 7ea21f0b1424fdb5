package io.sampo.node.config;

/** One raw configuration value with its dotted key and its origin. */
record ConfigEntry(String path, RawValue value, ConfigOrigin origin) {

  /** The YAML type of a raw value. */
  sealed interface RawValue {
    /** A single value, not yet parsed. */
    record Scalar(String text) implements RawValue {}

    /** A list. */
    record Sequence() implements RawValue {}

    /** A YAML mapping. Each nested key is stored as a separate configuration entry. */
    record Section() implements RawValue {}

    /** An empty value or {@code null}. */
    record Null() implements RawValue {}
  }
}
