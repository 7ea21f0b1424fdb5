package io.sampo.storage.model;

/** The payload value by which a point was ordered. */
public sealed interface OrderValue {
  /** An integer, or a datetime in epoch microseconds. */
  record Int(long value) implements OrderValue {}

  record Real(double value) implements OrderValue {}

  default double asDouble() {
    return switch (this) {
      case Int(var number) -> (double) number;
      case Real(var number) -> number;
    };
  }
}
