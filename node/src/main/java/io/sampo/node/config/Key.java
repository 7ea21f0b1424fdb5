package io.sampo.node.config;

import org.jspecify.annotations.Nullable;

/**
 * The definition of a configuration key.
 *
 * @param path the dotted key
 * @param builtIn the default value, or {@code null} for none
 * @param nullable whether {@code null} in a file unsets the key instead of restoring the default
 */
record Key(
    String path, Kind kind, @Nullable Object builtIn, boolean nullable, boolean secret, Use use) {

  /**
   * Returns true if an empty string is a real value of this key, and not the same as omitting it.
   */
  boolean mayBeEmpty() {
    return nullable
        && !secret
        && switch (kind) {
          case Kind.Text _, Kind.MetricName _ -> true;
          case Kind.Flag _,
              Kind.Whole _,
              Kind.Decimal _,
              Kind.Word _,
              Kind.LogLevel _,
              Kind.Tree _ ->
              false;
        };
  }

  /** Whether this version implements the key. */
  sealed interface Use {
    /** The key is implemented. */
    record Effective() implements Use {}

    /** The key is validated but has no effect yet, which is harmless. */
    record NoEffectYet() implements Use {}
  }
}
