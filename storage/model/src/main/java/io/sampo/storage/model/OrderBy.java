package io.sampo.storage.model;

import org.jspecify.annotations.Nullable;

/** An ordering by a payload field, which must have a range index. */
public record OrderBy(JsonPath key, Direction direction, @Nullable OrderValue startFrom) {
  public enum Direction {
    ASC,
    DESC
  }
}
