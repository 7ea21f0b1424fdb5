package io.sampo.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.runtime.Futures;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes a JSON response one page of results at a time. Only the current page is in memory, and
 * its bytes count against the request's memory reservation. Not thread-safe.
 */
final class ChunkedJsonResponseSerializer {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkedJsonResponseSerializer.class);

  /**
   * Size of an HTTP response chunk. The first chunk of each result page is not counted against the
   * memory budget.
   */
  private static final int CHUNK_BYTES = 128 << 10;

  /** Memory reserved for serializing a typical result page, before the HTTP status is sent. */
  private static final long HEADROOM_BYTES = 3 << 20;

  private final Reservation memory;
  private final Deque<ByteString> chunks = new ArrayDeque<>();
  private final JsonGenerator generator;
  private @Nullable Supplier<CompletionStage<JsonFragmentWriter>> next;

  /** Serializes the first page of results. Throws if the memory budget cannot cover it. */
  ChunkedJsonResponseSerializer(JsonFragmentWriter first, Reservation reservation) {
    memory = ChildMemoryReservation.buffered(reservation);
    generator = Uncheck.get(() -> Payloads.JSON.createGenerator(new Sink()));
    write(first);
  }

  private void write(JsonFragmentWriter page) {
    try {
      next = page.write(generator);
      if (next == null) {
        generator.close();
      } else {
        generator.flush();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns true if the first page is the only one. */
  boolean isComplete() {
    return next == null;
  }

  /** Returns the serialized first page. */
  ByteString text() {
    return chunks.stream().reduce(ByteString.emptyByteString(), ByteString::concat);
  }

  /** Streams all pages. If one cannot be loaded, the stream fails and the connection is closed. */
  Source<ByteString, NotUsed> source() {
    long headroom = Math.max(0, HEADROOM_BYTES - memory.bytes());
    memory.grow(headroom);
    memory.shrink(headroom);
    return Source.unfoldAsync(
        NotUsed.getInstance(),
        state -> nextChunk().thenApply(chunk -> chunk.map(bytes -> Pair.create(state, bytes))));
  }

  private CompletionStage<Optional<ByteString>> nextChunk() {
    var load = next;
    if (!chunks.isEmpty() || load == null) {
      return CompletableFuture.completedFuture(Optional.ofNullable(chunks.poll()));
    }
    memory.shrink(memory.bytes());
    return load.get()
        .thenAccept(this::write)
        .whenComplete(ChunkedJsonResponseSerializer::logFailure)
        .thenApply(
            _ -> Optional.of(chunks.isEmpty() ? ByteString.emptyByteString() : chunks.remove()));
  }

  private static void logFailure(@Nullable Void result, @Nullable Throwable failure) {
    if (failure != null) {
      LOG.warn("Aborting a streamed response: {}", Futures.cause(failure).getMessage());
    }
  }

  private final class Sink extends OutputStream {
    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      for (int done = 0; done < length; ) {
        var last = chunks.peekLast();
        if (last == null || last.length() == CHUNK_BYTES) {
          memory.grow(last == null ? 0 : CHUNK_BYTES);
          last = ByteString.emptyByteString();
        } else {
          chunks.removeLast();
        }
        int count = Math.min(length - done, CHUNK_BYTES - last.length());
        chunks.add(last.concat(ByteString.fromArray(bytes, offset + done, count)));
        done += count;
      }
    }
  }
}
