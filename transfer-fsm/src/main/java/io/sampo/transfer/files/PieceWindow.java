package io.sampo.transfer.files;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.segment.IncomingShard.Piece;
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
final class PieceWindow {
  /** Maximum number of in-flight requests. Several keep the disk and the network busy at once. */
  private static final int MOST = 6;

  /**
   * Timeout of one chunk request, sized for a slow link. The failure detector notices a dead peer
   * sooner.
   */
  private static final Duration LONGEST_PIECE = Duration.ofMinutes(1);

  private final RemoteFiles remote;
  private final PeerId source;
  private final long transfer;
  private final Queue<Asked> asked = new ArrayDeque<>();
  private final Queue<ByteBuffer> free = new ArrayDeque<>();

  /**
   * Current window size. It starts at 1 and grows with each response, because requests queued on a
   * broken link waste bandwidth when it recovers.
   */
  private int width = 1;

  private record Asked(Piece piece, ByteBuffer place, CompletionStage<ByteBuffer> content) {}

  PieceWindow(RemoteFiles remote, PeerId source, long transfer) {
    this.remote = remote;
    this.source = source;
    this.transfer = transfer;
  }

  boolean isEmpty() {
    return asked.isEmpty();
  }

  /**
   * Requests as many chunks as the window and the rate limit allow, and at least one if the window
   * is empty.
   */
  void fill(Iterator<Piece> pieces) {
    while (pieces.hasNext() && asked.size() < width && (isEmpty() || remote.throttle().isFree())) {
      var piece = pieces.next();
      remote.throttle().take(piece.lengthBytes());
      var place = free.poll();
      if (place == null || place.capacity() < piece.lengthBytes()) {
        place = ByteBuffer.allocateDirect(piece.lengthBytes());
      }
      asked.add(
          new Asked(
              piece, place, remote.line().read(source, transfer, piece, place, LONGEST_PIECE)));
    }
  }

  /**
   * Waits for the oldest chunk and passes it to {@code taker}, which must not retain the buffer.
   *
   * @return false if the source has released the files
   */
  boolean take(BiConsumer<Piece, ByteBuffer> taker) {
    var next = asked.remove();
    var content = next.content().toCompletableFuture().join();
    if (!content.hasRemaining()) {
      return false;
    }
    taker.accept(next.piece(), content);
    free.add(next.place());
    width = Math.min(MOST, width + 1);
    return true;
  }
}
