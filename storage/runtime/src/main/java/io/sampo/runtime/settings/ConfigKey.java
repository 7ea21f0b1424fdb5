package io.sampo.runtime.settings;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a node setting, made by a {@link KeyGroup}.
 *
 * @param path the dotted name
 * @param builtIn the default as the syntax parses it, or {@code null} for none
 * @param nullable whether {@code null} in a file unsets the key instead of restoring the default
 * @param secret whether errors must not show the value
 * @param convert turns what the syntax has parsed into the value that the code reads
 */
public record ConfigKey<T>(
    String path,
    ConfigSyntax syntax,
    @Nullable Object builtIn,
    boolean nullable,
    boolean secret,
    Function<Optional<Object>, T> convert) {

  /** Returns the same declaration under another name. */
  public ConfigKey<T> at(String other) {
    return new ConfigKey<>(other, syntax, builtIn, nullable, secret, convert);
  }

  /** Converts a parsed value, which is {@code null} if the key is unset. */
  public T valueOf(@Nullable Object parsed) {
    return convert.apply(Optional.ofNullable(parsed));
  }

  /** Returns true if an empty string sets this key to "" instead of being treated as absent. */
  public boolean mayBeEmpty() {
    return nullable
        && !secret
        && switch (syntax) {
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

  /** Returns the name, for use in messages. */
  @Override
  public String toString() {
    return path;
  }
}
