package io.sampo.runtime.settings;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a node setting, made by a {@link KeyGroup}.
 *
 * @param path the dotted name
 * @param builtIn the default as the type parses it, or {@code null} for none
 * @param nullable whether {@code null} in a file unsets the key instead of restoring the default
 * @param secret whether errors must not show the value
 * @param convert turns what the type has parsed into the value that the code reads
 */
public record ConfigKey<T>(
    String path,
    ConfigType<?> type,
    @Nullable Object builtIn,
    boolean nullable,
    boolean secret,
    Function<Optional<Object>, T> convert) {

  /** Returns the same declaration under another name. */
  public ConfigKey<T> at(String other) {
    return new ConfigKey<>(other, type, builtIn, nullable, secret, convert);
  }

  /** Converts a parsed value, which is {@code null} if the key is unset. */
  public T valueOf(@Nullable Object parsed) {
    return convert.apply(Optional.ofNullable(parsed));
  }

  /** Returns true if an empty string sets this key to "" instead of being treated as absent. */
  public boolean mayBeEmpty() {
    return nullable
        && !secret
        && (type.shape() == ConfigType.Shape.TEXT || type.shape() == ConfigType.Shape.LIST);
  }

  /** Returns the name, for use in messages. */
  @Override
  public String toString() {
    return path;
  }
}
