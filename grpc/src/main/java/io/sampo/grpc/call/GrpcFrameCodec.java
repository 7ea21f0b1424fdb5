package io.sampo.grpc.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.sampo.storage.memory.AllocationTracker;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.util.ByteString;

/**
 * Reads and writes gRPC message frames: a one-byte compression flag, a four-byte big-endian length
 * and the message. It replaces Pekko gRPC's stream stages, which copy more, compress every response
 * and do not limit the decompressed size.
 */
final class GrpcFrameCodec {
  private static final VarHandle INT_AT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /** The size of the compression flag and the length. */
  static final int HEADER_BYTES = 5;

  /** Smallest response to compress. Below it, gzip costs much CPU and saves a packet or two. */
  static final int COMPRESS_FROM_BYTES = 4096;

  /** The highest compression ratio that deflate can reach. */
  private static final long MAX_GZIP_RATIO = 1032;

  private GrpcFrameCodec() {}

  /** Returns the message length from a frame's header. */
  static long announcedBytes(ByteString frame) {
    return Integer.toUnsignedLong((int) INT_AT.get(frame.take(HEADER_BYTES).toArray(), 1));
  }

  /** Returns the message of a complete frame. Decompression is charged to {@code memory}. */
  static ByteBuffer open(byte[] frame, boolean gzip, int maxBytes, AllocationTracker memory)
      throws IOException {
    if (frame[0] == 0) {
      return ByteBuffer.wrap(frame, HEADER_BYTES, frame.length - HEADER_BYTES);
    }
    if (frame[0] != 1 || !gzip) {
      throw malformed("the message is marked as compressed and no grpc-encoding was given");
    }
    return ByteBuffer.wrap(inflate(frame, maxBytes, memory));
  }

  /** Decompresses a frame, usually with one allocation, as the gzip trailer states the size. */
  private static byte[] inflate(byte[] frame, int maxBytes, AllocationTracker memory)
      throws IOException {
    var compressed = new ByteArrayInputStream(frame, HEADER_BYTES, frame.length - HEADER_BYTES);
    try (var in = new GZIPInputStream(compressed, 8192)) {
      int stated = Integer.reverseBytes((int) INT_AT.get(frame, frame.length - Integer.BYTES));
      long capacity = Math.min(Integer.toUnsignedLong(stated), MAX_GZIP_RATIO * frame.length);
      var message = new byte[0];
      int size = 0;
      for (int next = in.read(); next >= 0; next = in.read()) {
        if (size == maxBytes || capacity > maxBytes) {
          throw tooLarge(maxBytes);
        }
        capacity = Math.min(maxBytes, Math.max(capacity, 2L * size + 1));
        memory.charge(capacity);
        message = Arrays.copyOf(message, (int) capacity);
        message[size++] = (byte) next;
        size += in.readNBytes(message, size, message.length - size);
      }
      return size == message.length ? message : Arrays.copyOf(message, size);
    } catch (ZipException | EOFException e) {
      throw malformed("the message is not valid gzip: " + e.getMessage());
    }
  }

  /** Returns a new reader for a message that {@link #open} returned. */
  static CodedInputStream reader(ByteBuffer message) {
    return CodedInputStream.newInstance(
        message.array(), message.arrayOffset() + message.position(), message.remaining());
  }

  static GrpcServiceException malformed(String text) {
    return new GrpcServiceException(Status.INTERNAL.withDescription(text));
  }

  static GrpcServiceException tooLarge(int maxBytes) {
    return new GrpcServiceException(
        Status.RESOURCE_EXHAUSTED.withDescription(
            "the message is larger than the limit of " + maxBytes + " bytes"));
  }

  /** Encodes a frame, compressed if the client accepts gzip and the message is large enough. */
  static ByteString of(MessageLite message, boolean gzip) {
    int size = message.getSerializedSize();
    try {
      return ByteString.fromArrayUnsafe(
          gzip && size >= COMPRESS_FROM_BYTES ? deflate(message, size) : plain(message, size));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] plain(MessageLite message, int size) throws IOException {
    byte[] frame = new byte[HEADER_BYTES + size];
    INT_AT.set(frame, 1, size);
    var out = CodedOutputStream.newInstance(frame, HEADER_BYTES, size);
    message.writeTo(out);
    out.checkNoSpaceLeft();
    return frame;
  }

  private static byte[] deflate(MessageLite message, int size) throws IOException {
    var buffer = new ByteArrayOutputStream(size / 2);
    buffer.writeBytes(new byte[HEADER_BYTES]);
    try (var gzip = new FastGzip(buffer)) {
      message.writeTo(gzip);
    }
    byte[] frame = buffer.toByteArray();
    frame[0] = 1;
    INT_AT.set(frame, 1, frame.length - HEADER_BYTES);
    return frame;
  }

  /** Gzip at the fastest level, because vectors barely compress at any level. */
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, 8192);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
