package io.sampo.storage.model;

/** A user-defined key that names a group of shards. A string key never equals a numeric one. */
public sealed interface ShardKey {
  /** Formats the key for messages: a string in quotes, a number without. */
  default String shown() {
    return switch (this) {
      case Name(var word) -> "\"" + word + "\"";
      case Num(var number) -> Long.toUnsignedString(number);
    };
  }

  record Name(String value) implements ShardKey {}

  /** An unsigned integer key. */
  record Num(long value) implements ShardKey {}
}
