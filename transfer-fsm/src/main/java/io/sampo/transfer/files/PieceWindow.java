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
 * Pieces of frozen files that were asked for, each on its way into a buffer beside the heap. Of no
 * use after a failure. One thread; blocks.
 */
final class PieceWindow {
  /** Asked for before the first of them is written, so that disk and link work at a time. */
  private static final int MOST = 6;

  /** On a slow link; a peer that is gone is noticed earlier. */
  private static final Duration LONGEST_PIECE = Duration.ofMinutes(1);

  private final RemoteFiles remote;
  private final PeerId source;
  private final long transfer;
  private final Queue<Asked> asked = new ArrayDeque<>();
  private final Queue<ByteBuffer> free = new ArrayDeque<>();

  /**
   * Grows with each piece that comes: all that is asked over a broken link is sent in vain when it
   * is back.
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
   * Asks for as many of these as there is room for and the rate allows; one at least is on its way
   * then.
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
   * Waits for the oldest piece, and lends its content.
   *
   * @return false where the source does not keep the files any more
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
