package io.sampo.node.config;

import org.jspecify.annotations.Nullable;

/**
 * A key the configuration may have.
 *
 * @param path its names from the root, joined by dots
 * @param builtIn what holds when nobody says anything; {@code null} = nothing
 * @param nullable whether {@code null} in a file means "nothing" rather than the built-in value
 */
record Key(
    String path, Kind kind, @Nullable Object builtIn, boolean nullable, boolean secret, Use use) {

  /** Whether an empty text is a value, and says "none of it", rather than nothing at all. */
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

  /** What this version does with the key. */
  sealed interface Use {
    /** It has its effect. */
    record Effective() implements Use {}

    /** It is taken for what it is and has no effect yet; going without does no harm. */
    record NoEffectYet() implements Use {}
  }
}
