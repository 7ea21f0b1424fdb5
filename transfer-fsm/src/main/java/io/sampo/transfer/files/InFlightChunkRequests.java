package io.sampo.transfer.files;

import io.sampo.storage.engine.ShardSnapshotReceiver.Chunk;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * A sliding window of in-flight chunk requests, each with an off-heap buffer. Blocking, not
 * thread-safe, and unusable after a failure.
 */
final class InFlightChunkRequests {
  /** Maximum number of in-flight requests. Several keep the disk and the network busy at once. */
  private static final int MAX_IN_FLIGHT = 6;

  /**
   * Timeout of a chunk request, long enough for a slow link. Dead peers are detected before it
   * expires.
   */
  private static final Duration CHUNK_TIMEOUT = Duration.ofMinutes(1);

  private final RemoteFileDownloader remote;
  private final PeerId source;
  private final long transfer;
  private final Queue<InFlight> inFlight = new ArrayDeque<>();
  private final Queue<ByteBuffer> free = new ArrayDeque<>();

  /**
   * Current limit on in-flight requests. It starts at 1 and grows with each response. This avoids
   * queueing requests on a broken link, where they would waste bandwidth once the link recovers.
   */
  private int width = 1;

  private record InFlight(Chunk chunk, ByteBuffer place, CompletionStage<ByteBuffer> content) {}

  InFlightChunkRequests(RemoteFileDownloader remote, PeerId source, long transfer) {
    this.remote = remote;
    this.source = source;
    this.transfer = transfer;
  }

  boolean isEmpty() {
    return inFlight.isEmpty();
  }

  /**
   * Requests as many chunks as the window size and the rate limit allow. If no request is in
   * flight, requests at least one chunk.
   */
  void fill(Iterator<Chunk> chunks) {
    while (chunks.hasNext()
        && inFlight.size() < width
        && (isEmpty() || remote.throttle().isFree())) {
      var chunk = chunks.next();
      remote.throttle().take(chunk.lengthBytes());
      var place = free.poll();
      if (place == null || place.capacity() < chunk.lengthBytes()) {
        place = ByteBuffer.allocateDirect(chunk.lengthBytes());
      }
      inFlight.add(
          new InFlight(
              chunk, place, remote.line().read(source, transfer, chunk, place, CHUNK_TIMEOUT)));
    }
  }

  /**
   * Waits for the oldest chunk and passes it to {@code taker}, which must not retain the buffer.
   *
   * @return false if the source peer has unpinned the files, so that the chunk is unavailable
   */
  boolean take(BiConsumer<Chunk, ByteBuffer> taker) {
    var next = inFlight.remove();
    var content = next.content().toCompletableFuture().join();
    if (!content.hasRemaining()) {
      return false;
    }
    taker.accept(next.chunk(), content);
    free.add(next.place());
    width = Math.min(MAX_IN_FLIGHT, width + 1);
    return true;
  }
}
