package io.sampo.storage.segment;

import io.sampo.storage.model.PointId;

/** Finds the rows of a point id in one segment, live or deleted. */
public sealed interface PointIdIndex permits PointIdToRowTable, PointIdFile {
  /** Returns the newest row with this id, or -1. */
  default int newest(PointId id) {
    return switch (id) {
      case PointId.Num(var value) -> newest(0, value, false);
      case PointId.Uuid(var high, var low) -> newest(high, low, true);
    };
  }

  /** Returns the newest row with the id given by its high and low 64 bits, or -1. */
  int newest(long high, long low, boolean uuid);

  /** Returns the previous row with the same id as {@code row}, or -1. */
  int older(int row);

  /** Estimates the RAM that the id index takes, excluding mapped files. Thread-safe. */
  default long anonymousBytes() {
    return 0;
  }
}
