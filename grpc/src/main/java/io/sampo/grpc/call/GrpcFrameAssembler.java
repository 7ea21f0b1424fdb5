package io.sampo.grpc.call;

import io.sampo.grpc.transport.Http2Transport;
import io.sampo.storage.model.Reservation;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Collects the single frame of a unary request. It reserves memory for the whole frame as soon as
 * the header gives the length. When memory is short, concurrent uploads therefore wait in turn
 * rather than block each other with partial reservations.
 *
 * <p>After an error it discards the rest of the request. An earlier response would reset the
 * stream, and the client might see only the reset. Not thread-safe.
 */
final class GrpcFrameAssembler {
  /** Heap reserved per request byte, enough for both the raw message and its parsed vectors. */
  private static final int RESERVED_PER_BYTE = 4;

  private final int maxBytes;
  private final Reservation memory;

  /** Bytes received before the message's buffer could be allocated. */
  private ByteString pending = ByteString.emptyByteString();

  private byte @Nullable [] frame;
  private long receivedBytes;
  private @Nullable Throwable error;

  GrpcFrameAssembler(int maxBytes, Reservation memory) {
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  /** Appends the next chunk of the request. The returned stage never fails. */
  CompletionStage<GrpcFrameAssembler> accept(ByteString part) {
    receivedBytes += part.length();
    if (error == null && frame == null) {
      pending = pending.concat(part);
      if (pending.length() >= GrpcFrameCodec.HEADER_BYTES) {
        return allocate(GrpcFrameCodec.HEADER_BYTES + GrpcFrameCodec.announcedBytes(pending));
      }
    } else if (frame != null && receivedBytes <= frame.length) {
      part.copyToBuffer(ByteBuffer.wrap(frame, (int) receivedBytes - part.length(), part.length()));
    }
    return CompletableFuture.completedFuture(this);
  }

  private CompletionStage<GrpcFrameAssembler> allocate(long frameBytes) {
    if (frameBytes > maxBytes) {
      return CompletableFuture.completedFuture(reject(GrpcFrameCodec.tooLarge(maxBytes)));
    }
    long buffered =
        frameBytes > pending.length()
            ? Math.min(frameBytes, Http2Transport.STREAM_WINDOW_BYTES)
            : 0;
    memory.force(buffered);
    return memory
        .growAsync(RESERVED_PER_BYTE * frameBytes - buffered)
        .handle((_, failure) -> {
          if (failure != null) {
            return reject(failure);
          }
          frame = new byte[(int) frameBytes];
          pending.asByteBuffer().get(frame, 0, Math.min(frame.length, pending.length()));
          pending = ByteString.emptyByteString();
          return this;
        });
  }

  /** Releases the memory, and makes the call fail once the whole request has been read. */
  GrpcFrameAssembler reject(Throwable cause) {
    error = cause;
    pending = ByteString.emptyByteString();
    memory.shrink(Long.MAX_VALUE);
    return this;
  }

  /** Returns the complete frame, including its header. Call it after the last chunk. */
  byte[] frame() {
    if (error != null) {
      throw new CompletionException(error);
    }
    if (frame == null) {
      throw GrpcFrameCodec.malformed("Missing request message.");
    }
    if (receivedBytes != frame.length) {
      throw GrpcFrameCodec.malformed(
          "a frame of %d bytes was announced and %d came"
              .formatted(
                  frame.length - GrpcFrameCodec.HEADER_BYTES,
                  receivedBytes - GrpcFrameCodec.HEADER_BYTES));
    }
    return frame;
  }
}
