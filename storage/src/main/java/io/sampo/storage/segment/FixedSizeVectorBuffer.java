package io.sampo.storage.segment;

import io.sampo.storage.io.AppendFile;

/** Write buffer for fixed-size vectors. A row without a vector is stored as zeros. */
final class FixedSizeVectorBuffer extends VectorWriteBuffer {
  private static final int MAX_INITIAL_BYTES = 1 << 10;

  private final AppendFile file;
  private final long strideBytes;

  FixedSizeVectorBuffer(VectorFieldStorage slot, AppendFile file, long strideBytes) {
    super(slot, Math.min(strideBytes, MAX_INITIAL_BYTES));
    this.file = file;
    this.strideBytes = strideBytes;
  }

  /** Returns the batch's size, including the zero padding of rows without a vector. */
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

  /** Appends the batch. Trailing rows without a vector become a file hole. */
  @Override
  void append() {
    file.append(content().content());
    file.appendHole(rows() * strideBytes - content().position());
  }

  @Override
  void afterClear() {}
}
