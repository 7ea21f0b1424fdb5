package io.sampo.runtime.settings;

import org.jspecify.annotations.Nullable;

/**
 * The definition of a configuration key.
 *
 * @param path the dotted key
 * @param builtIn the default value, or {@code null} for none
 * @param nullable whether {@code null} in a file unsets the key instead of restoring the default
 * @param use whether this version implements the key
 */
public record ConfigKey(
    String path,
    ConfigSyntax kind,
    @Nullable Object builtIn,
    boolean nullable,
    boolean secret,
    Support use) {

  public ConfigKey at(String other) {
    return new ConfigKey(other, kind, builtIn, nullable, secret, use);
  }

  /** Returns true if an empty string sets this key to "" instead of being treated as absent. */
  public boolean mayBeEmpty() {
    return nullable
        && !secret
        && switch (kind) {
          case ConfigSyntax.Text _, ConfigSyntax.TextList _, ConfigSyntax.MetricName _ -> true;
          case ConfigSyntax.Flag _,
              ConfigSyntax.IntegerRange _,
              ConfigSyntax.Decimal _,
              ConfigSyntax.OneOf _,
              ConfigSyntax.LogLevel _,
              ConfigSyntax.Options _,
              ConfigSyntax.Tree _ ->
              false;
        };
  }

  /** Whether this version implements the key. */
  public sealed interface Support {
    /** The key is implemented. */
    record Effective() implements Support {}

    /** The key is accepted and validated, but this version ignores it. Ignoring it is safe. */
    record NoEffectYet() implements Support {}
  }
}
