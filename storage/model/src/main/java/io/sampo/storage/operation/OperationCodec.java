package io.sampo.storage.operation;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The binary format of logged operations, little-endian: a version byte, an operation code, the
 * number and stamp, then the body. Vectors and payloads are copied raw, and lengths and counts are
 * unsigned LEB128.
 *
 * <p>Each vector name is written once per operation and then referenced by number. Thread-safe; the
 * byte order of the given buffers is ignored and unchanged.
 */
public final class OperationCodec {
  /** The encode buffer is 1/8 larger than the operation's estimated size. */
  private static final int HEADROOM_DIVISOR = 8;

  private static final int MIN_SPARE_BYTES = 256;

  private OperationCodec() {}

  /**
   * Writes an operation at the buffer's position and advances it.
   *
   * @throws BufferOverflowException if it does not fit; the position is then unchanged
   * @throws IllegalArgumentException if a string cannot be encoded as UTF-8
   */
  public static void write(
      UpdateOperation operation, Stamp stamp, long operationNumber, ByteBuffer out) {
    OperationWriter.write(new LoggedOperation(operationNumber, stamp, operation), out);
  }

  /** Encodes an operation into a new array. */
  public static byte[] toBytes(UpdateOperation operation, Stamp stamp, long operationNumber) {
    return bytes(
        OperationSizeEstimator.estimateBytes(operation),
        out -> write(operation, stamp, operationNumber, out));
  }

  /**
   * Returns the bytes that {@code write} produces, retrying with a larger buffer on overflow.
   *
   * @param guess the estimated size
   */
  public static byte[] bytes(long guess, Consumer<ByteBuffer> write) {
    int size = Math.toIntExact(guess + guess / HEADROOM_DIVISOR + MIN_SPARE_BYTES);
    while (true) {
      var buffer = ByteBuffer.allocate(size);
      try {
        write.accept(buffer);
        return Arrays.copyOf(buffer.array(), buffer.position());
      } catch (BufferOverflowException tooSmall) {
        size = Math.multiplyExact(size, 2);
      }
    }
  }

  /**
   * Decodes one operation that spans the buffer's remaining bytes. The result does not reference
   * the buffer.
   *
   * @throws OperationFormatException if the bytes are malformed or of an unknown format
   */
  public static LoggedOperation read(ByteBuffer in) {
    return new OperationReader(in).read();
  }
}
