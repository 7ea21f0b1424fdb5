package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored description of a series of chunks without a gap, and of the backups to which they
 * apply. Times are epoch milliseconds.
 *
 * @param name the collection's name
 * @param peer the peer that wrote to it last
 * @param firstChunk the lowest number of a chunk that has not expired
 * @param bases oldest first
 */
record Chain(
    int format,
    UUID collection,
    UUID id,
    String name,
    PeerId peer,
    long retainSec,
    long startedMillis,
    long firstChunk,
    List<Base> bases,
    @Nullable End end) {
  static final int FORMAT = 1;

  /**
   * A backup that has every operation of the chunks up to {@code chunk}.
   *
   * @param index a catalog index from which its shards kept their incarnations
   */
  record Base(
      String backup,
      long startedMillis,
      long capturedMillis,
      long sizeBytes,
      long chunk,
      long index) {
    Base {
      Objects.requireNonNull(backup);
    }
  }

  /** When the chain was closed, which starts its retention. */
  record End(long millis, String reason) {}

  Chain {
    Objects.requireNonNull(collection);
    Objects.requireNonNull(id);
    Objects.requireNonNull(name);
    Objects.requireNonNull(peer);
    bases = List.copyOf(bases);
  }

  Optional<Base> newestBase() {
    return baseAt(Long.MAX_VALUE);
  }

  /** Returns the newest base that has no write of a later time. */
  Optional<Base> baseAt(long millis) {
    return bases.reversed().stream().filter(base -> base.capturedMillis() <= millis).findFirst();
  }

  /** Returns the number of a chunk that exists and is followed by few others. */
  long recentChunk() {
    return newestBase().map(Base::chunk).orElse(firstChunk);
  }

  Chain with(Base base) {
    return retaining(firstChunk, Stream.concat(bases.stream(), Stream.of(base)).toList());
  }

  Chain retaining(long first, List<Base> kept) {
    return new Chain(
        format, collection, id, name, peer, retainSec, startedMillis, first, kept, end);
  }

  Chain writtenBy(PeerId writer, Duration retention) {
    return new Chain(
        format,
        collection,
        id,
        name,
        writer,
        retention.toSeconds(),
        startedMillis,
        firstChunk,
        bases,
        end);
  }

  /** Keeps an earlier end. */
  Chain ended(long millis, String reason) {
    var first = Objects.requireNonNullElse(end, new End(millis, reason));
    return new Chain(
        format, collection, id, name, peer, retainSec, startedMillis, firstChunk, bases, first);
  }
}
