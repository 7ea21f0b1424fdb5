package io.sampo.http;

import static io.sampo.cluster.socket.Requests.header;

import io.sampo.http.error.RequestErrorException;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Reads request bodies into byte arrays, enforcing the size limit and the memory budget. Also
 * discards bodies that are not needed.
 */
final class RequestBodyReader {
  /** Largest unneeded body that is drained. For a larger one, the connection is closed instead. */
  static final long MAX_DISCARDED_BYTES = 256L << 20;

  private final int maxBytes;
  private final Duration idleTimeout;
  private final Materializer materializer;

  /** Memory to reserve for a chunked body, because Pekko buffers each HTTP chunk whole. */
  private final long chunkAllowanceBytes;

  RequestBodyReader(RestSettings settings, Materializer materializer) {
    this.maxBytes = settings.maxBodyBytes();
    this.idleTimeout = settings.keepAlive();
    this.materializer = materializer;
    this.chunkAllowanceBytes = Math.min(maxBytes, settings.memory().limitBytes() / 5);
  }

  /**
   * Reserves memory for the body, and completes when the memory is available. If the length is
   * known, twice the length is reserved, which usually covers parsing too. Fails if the body is too
   * large or the memory budget is exhausted.
   */
  CompletableFuture<Void> admit(HttpRequest request, Reservation memory) {
    long length = request.entity().getContentLengthOption().orElse(0);
    if (length > maxBytes) {
      return CompletableFuture.failedFuture(RequestErrorException.bodyTooLarge(length, maxBytes));
    }
    return memory.growAsync(2 * length + chunkAllowance(request));
  }

  /** Returns the bytes to reserve for Pekko's chunk buffer; 0 unless the body is chunked. */
  long chunkAllowance(HttpRequest request) {
    return request.entity().isChunked() ? chunkAllowanceBytes : 0;
  }

  /** Returns true if the body came with its headers, uncompressed, so that it parses quickly. */
  static boolean isSmall(HttpRequest request) {
    return request.entity() instanceof HttpEntity.Strict
        && request.getHeader("content-encoding").isEmpty();
  }

  /** Reads and decompresses the whole body, once memory has been reserved for it. */
  CompletionStage<byte[]> collect(HttpRequest request, Reservation memory) {
    var raw =
        request.entity() instanceof HttpEntity.Strict strict
            ? CompletableFuture.completedFuture(strict.getData().toArrayUnsafe())
            : stream(request, memory);
    return raw.thenApply(bytes ->
        ContentEncoding.ofRequest(encodingOf(request))
            .filter(_ -> bytes.length > 0)
            .map(codec -> codec.decode(bytes, new BodyBuffer(0, maxBytes, memory)))
            .orElse(bytes));
  }

  /** Adds the likely cause to the error of a malformed body, if its encoding was ignored. */
  static Throwable namingUnknownEncoding(HttpRequest request, Throwable failure) {
    var encoding = encodingOf(request);
    if (Futures.cause(failure) instanceof RequestErrorException error
        && ContentEncoding.isUnknown(encoding)) {
      var note = " (content encoding `" + encoding + "` is ignored; use gzip, deflate, br or zstd)";
      return error.explainingMalformedBody(note);
    }
    return failure;
  }

  private static String encodingOf(HttpRequest request) {
    return header(request, "content-encoding").orElse("");
  }

  private CompletionStage<byte[]> stream(HttpRequest request, Reservation memory) {
    int announced = (int) request.entity().getContentLengthOption().orElse(0);
    return request
        .entity()
        .withoutSizeLimit()
        .getDataBytes()
        .idleTimeout(idleTimeout)
        .runFold(
            new BodyBuffer(announced, maxBytes, memory),
            (buffer, chunk) -> {
              // Shrink the chunk buffer's reservation to the size of the first chunk. A client's
              // later chunks usually have the same size.
              if (buffer.isUntouched()) {
                memory.shrink(Math.max(0, chunkAllowance(request) - chunk.length()));
              }
              return buffer.append(chunk);
            },
            materializer)
        .thenApply(BodyBuffer::bytes);
  }

  /**
   * Drains an unneeded request body, so that a client that is still sending sees the response. The
   * connection is closed instead if the body is very large, or if it is chunked and no memory can
   * be reserved for a chunk.
   */
  CompletionStage<?> discard(HttpRequest request, Reservation memory) {
    var entity = request.entity();
    long allowance = chunkAllowance(request);
    if (entity.isStrict()
        || entity.getContentLengthOption().orElse(0) > MAX_DISCARDED_BYTES
        || (allowance > 0 && !memory.tryGrow(allowance))) {
      return CompletableFuture.completedFuture(null);
    }
    return entity
        .withoutSizeLimit()
        .getDataBytes()
        .idleTimeout(idleTimeout)
        .runWith(Sink.ignore(), materializer)
        .handle(
            (_, _) -> { // Ignore errors: a client that stops sending may still read the response.
              memory.shrink(allowance);
              return null;
            });
  }

  /**
   * Discards the body of an unauthorized request. A chunked body is not read at all, because
   * buffering it would let an unauthorized client use the memory budget.
   */
  CompletionStage<?> discardUnadmitted(HttpRequest request) {
    return request.entity().isChunked()
        ? CompletableFuture.completedFuture(null)
        : discard(request, Reservation.UNLIMITED);
  }
}
