package io.sampo.transfer.files;

import io.sampo.runtime.Futures;
import io.sampo.storage.engine.ImageSource;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files that a peer has pinned, through a sliding window of chunk requests with off-heap
 * buffers. Throws a {@code RejectedException} if the peer has released them.
 *
 * @param pin the id under which the files are pinned
 * @param pause called while no request is in flight, and may block
 * @param isLate returns true once no more chunks are to be requested
 */
record PeerImageSource(
    ReplicaFileClient client,
    TransferRateLimiter throttle,
    PeerId peer,
    long pin,
    Runnable pause,
    BooleanSupplier isLate)
    implements ImageSource {
  /** Maximum number of in-flight requests. Several keep the disk and the network busy at once. */
  private static final int MAX_IN_FLIGHT = 6;

  /** Long enough for a slow link. Dead peers are detected before it expires. */
  private static final Duration CHUNK_TIMEOUT = Duration.ofMinutes(1);

  private record InFlight(Chunk chunk, ByteBuffer buffer, CompletionStage<ByteBuffer> content) {}

  @Override
  public void read(List<Remainder> remainders, BiConsumer<Chunk, ByteBuffer> sink) {
    var chunks = remainders.stream().flatMap(Remainder::chunks).iterator();
    var inFlight = new ArrayDeque<InFlight>();
    var free = new ArrayDeque<ByteBuffer>();
    // The window grows with each response. Requests that queue on a broken link would waste
    // bandwidth once it recovers.
    for (int width = 1; ; width = Math.min(MAX_IN_FLIGHT, width + 1)) {
      if (inFlight.isEmpty() && chunks.hasNext()) {
        pause.run();
      }
      while (chunks.hasNext()
          && inFlight.size() < width
          && (inFlight.isEmpty() || throttle.isFree())
          && !isLate.getAsBoolean()) {
        inFlight.add(request(chunks.next(), free.poll()));
      }
      var oldest = inFlight.poll();
      if (oldest == null) {
        return;
      }
      var content = Futures.join(oldest.content());
      if (!content.hasRemaining()) {
        throw RejectedException.shardUnavailable("peer " + peer + " has released the frozen files");
      }
      sink.accept(oldest.chunk(), content);
      free.add(oldest.buffer());
    }
  }

  private InFlight request(Chunk chunk, @Nullable ByteBuffer free) {
    throttle.take(chunk.lengthBytes());
    var buffer =
        free != null && free.capacity() >= chunk.lengthBytes()
            ? free
            : ByteBuffer.allocateDirect(chunk.lengthBytes());
    return new InFlight(chunk, buffer, client.read(peer, pin, chunk, buffer, CHUNK_TIMEOUT));
  }
}
