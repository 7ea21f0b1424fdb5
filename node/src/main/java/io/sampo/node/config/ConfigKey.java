package io.sampo.node.config;

import org.jspecify.annotations.Nullable;

/**
 * The definition of a configuration key.
 *
 * @param path the dotted key
 * @param builtIn the default value, or {@code null} for none
 * @param nullable whether {@code null} in a file unsets the key instead of restoring the default
 * @param use whether this version implements the key
 */
record ConfigKey(
    String path,
    ConfigValueType kind,
    @Nullable Object builtIn,
    boolean nullable,
    boolean secret,
    Support use) {

  ConfigKey at(String other) {
    return new ConfigKey(other, kind, builtIn, nullable, secret, use);
  }

  /** Returns true if an empty string sets this key to "" instead of being treated as absent. */
  boolean mayBeEmpty() {
    return nullable
        && !secret
        && switch (kind) {
          case ConfigValueType.Text _, ConfigValueType.TextList _, ConfigValueType.MetricName _ ->
              true;
          case ConfigValueType.Flag _,
              ConfigValueType.IntegerRange _,
              ConfigValueType.Decimal _,
              ConfigValueType.OneOf _,
              ConfigValueType.LogLevel _,
              ConfigValueType.Options _,
              ConfigValueType.Tree _ ->
              false;
        };
  }

  /** Whether this version implements the key. */
  sealed interface Support {
    /** The key is implemented. */
    record Effective() implements Support {}

    /** The key is accepted and validated, but this version ignores it. Ignoring it is safe. */
    record NoEffectYet() implements Support {}
  }
}
