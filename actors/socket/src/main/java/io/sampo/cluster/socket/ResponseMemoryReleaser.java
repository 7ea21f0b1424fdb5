package io.sampo.cluster.socket;

import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Keeps a request's memory reserved until its response has been sent or abandoned. */
public final class ResponseMemoryReleaser {
  /**
   * Responses up to this size are written to the socket immediately, so their memory reservation is
   * released without waiting for the send.
   */
  public static final int MAX_UNTRACKED_BYTES = 512 << 10;

  /** The time for which a client may take nothing of a response. The socket enforces it. */
  public static final Duration STALL_TIMEOUT = SocketStage.STALL_TIMEOUT;

  /**
   * The time after which a response's memory is released if sending has not started. This prevents
   * a leak: if the client has disconnected, the HTTP server discards the response without notice.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(2);

  private static final int SLICE_BYTES = 32 << 10;

  private ResponseMemoryReleaser() {}

  /** Streams a serialized response in slices, and shrinks {@code memory} to the body's size. */
  public static Source<ByteString, NotUsed> sending(ByteString body, Reservation memory) {
    memory.shrink(Math.max(0, memory.bytes() - body.length()));
    return Source.range(0, body.length() - 1, SLICE_BYTES)
        .map(from -> body.slice(from, Math.min(body.length() - from, SLICE_BYTES) + from))
        .via(streaming(memory));
  }

  /**
   * Returns a pass-through flow that closes {@code memory} when the response stream completes,
   * fails or is cancelled.
   */
  public static Flow<ByteString, ByteString, NotUsed> streaming(Reservation memory) {
    var started =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(false, START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    started.thenAcceptAsync(inTime -> {
      // Leave the reservation open: a pipelined response may still start later.
      if (!inTime) {
        memory.shrink(Long.MAX_VALUE);
      }
    });
    return Flow.of(ByteString.class)
        .watchTermination((notUsed, done) -> {
          started.complete(true);
          done.whenComplete((_, _) -> memory.close());
          return notUsed;
        });
  }
}
