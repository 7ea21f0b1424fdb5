package io.sampo.grpc.transport;

import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a request that have arrived but are not read yet. The connection appends them and
 * one handler reads them. Thread-safe.
 */
final class RequestBody implements Cancellation {
  /** Smaller frames are merged, or their object overhead would exceed their size. */
  private static final int MIN_CHUNK_BYTES = 256;

  private final ByteStringBuilder buffer = new ByteStringBuilder();
  private @Nullable CompletableFuture<ByteString> reader;
  private boolean ended;
  private boolean cancelled;

  /** Copies the data, because a slice would retain the whole network read that it is part of. */
  synchronized void append(ByteString data, boolean last) {
    if (data.length() < MIN_CHUNK_BYTES) {
      buffer.putBytes(data.toArray());
    } else {
      buffer.append(data.compact());
    }
    ended = last;
    wakeReader();
  }

  /** Fails the current and all later reads. Returns the number of bytes discarded. */
  synchronized int cancel() {
    cancelled = true;
    wakeReader();
    return take().length();
  }

  @Override
  public synchronized boolean isCancelled() {
    return cancelled;
  }

  synchronized boolean isEnded() {
    return ended;
  }

  synchronized boolean isReadable() {
    return ended || buffer.length() > 0;
  }

  /** Removes and returns all buffered bytes. */
  synchronized ByteString take() {
    var data = buffer.result();
    buffer.clear();
    return data;
  }

  /** Streams the body, and reports the size of each chunk that leaves the buffer. */
  Source<ByteString, NotUsed> stream(IntConsumer onRead) {
    return Source.unfoldAsync(
        this,
        body ->
            body.read()
                .thenApply(data -> {
                  if (data.isEmpty()) {
                    return Optional.empty();
                  }
                  onRead.accept(data.length());
                  return Optional.of(Pair.create(body, data));
                }));
  }

  /** Completes with the next bytes, or with none at the end of the body. */
  private synchronized CompletionStage<ByteString> read() {
    var next = new CompletableFuture<ByteString>();
    reader = next;
    wakeReader();
    return next;
  }

  private void wakeReader() {
    var waiting = reader;
    if (waiting == null || !(cancelled || isReadable())) {
      return;
    }
    reader = null;
    if (cancelled) {
      waiting.completeExceptionally(
          new GrpcServiceException(Status.CANCELLED.withDescription("The call was cancelled")));
    } else {
      waiting.complete(take());
    }
  }
}
