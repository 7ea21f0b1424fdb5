package io.sampo.storage.memory;

/** An owner of in-memory indexes that it can move to files. Thread-safe. */
public interface Spillable {
  /** Estimates the bytes of the budget that {@link #spill} would free. Does not block. */
  long spillableBytes();

  /** Moves the indexes to files, unless the owner is busy. Blocks, and reports its own errors. */
  void spill();
}
