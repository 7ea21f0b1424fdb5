package io.sampo.storage.segment;

import io.sampo.storage.io.AppendFile;
import java.util.ArrayList;
import java.util.List;

/**
 * Write buffer for fixed-size vectors. Rows without a vector read as zeros. Where they can fill a
 * block of the file system, they are a file hole, which takes no disk space.
 */
final class FixedSizeVectorBuffer extends VectorWriteBuffer {
  private static final int MAX_INITIAL_BYTES = 1 << 10;
  private static final int MIN_HOLE_BYTES = 4 << 10;

  private final AppendFile file;
  private final long strideBytes;
  private final List<Hole> holes = new ArrayList<>();
  private long holeBytes;

  /** Zeros that belong before an offset of the buffered content. */
  private record Hole(int offsetBytes, long lengthBytes) {}

  FixedSizeVectorBuffer(VectorFieldStorage slot, AppendFile file, long strideBytes) {
    super(slot, Math.min(strideBytes, MAX_INITIAL_BYTES));
    this.file = file;
    this.strideBytes = strideBytes;
  }

  /** Returns the batch's size, including the zeros of rows without a vector. */
  @Override
  long bytes() {
    return rows() * strideBytes;
  }

  private long missingBytes() {
    return bytes() - holeBytes - content().position();
  }

  @Override
  void beforeVector() {
    long missingBytes = missingBytes();
    if (missingBytes < MIN_HOLE_BYTES) {
      content().putZeros(missingBytes);
    } else {
      holes.add(new Hole(Math.toIntExact(content().position()), missingBytes));
      holeBytes += missingBytes;
    }
  }

  @Override
  void append() {
    var bytes = content().content();
    int from = 0;
    for (var hole : holes) {
      file.append(bytes.slice(from, hole.offsetBytes - from));
      file.appendHole(hole.lengthBytes);
      from = hole.offsetBytes;
    }
    file.append(bytes.position(from));
    file.appendHole(missingBytes());

    holes.clear();
    holeBytes = 0;
  }
}
