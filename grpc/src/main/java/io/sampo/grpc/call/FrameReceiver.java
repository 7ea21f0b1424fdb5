package io.sampo.grpc.call;

import io.grpc.Status;
import io.sampo.storage.model.Reservation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Collects the one frame of a unary call. It reserves memory for the whole frame as soon as the
 * head announces its length, so concurrent uploads queue instead of each taking a part.
 *
 * <p>After an error it drops the rest of the request: a response before the end of the request
 * would be overtaken by the cancellation of the stream. One thread at a time.
 */
final class FrameReceiver {
  /** Pekko's HTTP/2 window of a stream: what a client can send while its call waits for memory. */
  private static final int WINDOW_BYTES = 512 << 10;

  /** For the frame and what is parsed of it, if that is mostly vectors. */
  private static final int RESERVED_PER_BYTE = 4;

  private final int maxBytes;
  private final Reservation memory;

  /** Received before the frame was allocated. */
  private ByteString pending = ByteString.emptyByteString();

  private byte @Nullable [] frame;
  private long receivedBytes;
  private @Nullable Throwable error;

  FrameReceiver(int maxBytes, Reservation memory) {
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  /** Takes the next part of the request. The stage never fails. */
  CompletionStage<FrameReceiver> accept(ByteString part) {
    receivedBytes += part.length();
    if (error == null && frame == null) {
      pending = pending.concat(part);
      if (pending.length() >= Frames.HEAD_BYTES) {
        return allocate(Frames.HEAD_BYTES + Frames.announcedBytes(pending));
      }
    } else if (frame != null && receivedBytes <= frame.length) {
      part.asByteBuffer().get(frame, (int) receivedBytes - part.length(), part.length());
    }
    return CompletableFuture.completedFuture(this);
  }

  private CompletionStage<FrameReceiver> allocate(long frameBytes) {
    if (frameBytes > maxBytes) {
      return CompletableFuture.completedFuture(reject(Frames.tooLarge(maxBytes)));
    }
    long buffered = frameBytes > pending.length() ? Math.min(frameBytes, WINDOW_BYTES) : 0;
    memory.force(buffered);
    return memory
        .growAsync(RESERVED_PER_BYTE * frameBytes - buffered)
        .handle(
            (_, failure) -> {
              if (failure != null) {
                return reject(failure);
              }
              frame = new byte[(int) frameBytes];
              pending.asByteBuffer().get(frame, 0, Math.min(frame.length, pending.length()));
              pending = ByteString.emptyByteString();
              return this;
            });
  }

  /** Fails the call once its request has been read. */
  FrameReceiver reject(Throwable why) {
    error = why;
    pending = ByteString.emptyByteString();
    memory.shrink(Long.MAX_VALUE);
    return this;
  }

  /** The frame with its head, after the last part. */
  byte[] frame() {
    if (error != null) {
      throw new CompletionException(error);
    }
    if (frame == null) {
      throw new GrpcServiceException(Status.INTERNAL.withDescription("Missing request message."));
    }
    if (receivedBytes != frame.length) {
      throw new GrpcServiceException(
          Status.INTERNAL.withDescription(
              "a frame of %d bytes was announced and %d came"
                  .formatted(frame.length - Frames.HEAD_BYTES, receivedBytes - Frames.HEAD_BYTES)));
    }
    return frame;
  }
}
