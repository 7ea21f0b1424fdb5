package io.sampo.storage.segment;

import io.sampo.storage.io.AppendFile;

/** Vectors of one length; rows without one become zeros. */
final class FixedBatch extends VectorBatch {
  private static final int MAX_INITIAL_BYTES = 1 << 10;

  private final AppendFile file;
  private final long strideBytes;

  FixedBatch(VectorSlot slot, AppendFile file, long strideBytes) {
    super(slot, Math.min(strideBytes, MAX_INITIAL_BYTES));
    this.file = file;
    this.strideBytes = strideBytes;
  }

  /** The next vector comes behind zeros for all rows without one. */
  @Override
  long bytes() {
    return rows() * strideBytes;
  }

  @Override
  void beforeVector() {
    content().putZeros(rows() * strideBytes - content().position());
  }

  @Override
  void afterRow() {}

  /** Rows without a vector at the end take no space. */
  @Override
  void append() {
    file.append(content().content());
    file.appendHole(rows() * strideBytes - content().position());
  }

  @Override
  void afterClear() {}
}
