package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.incremental.BaseDamage;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A chain's descriptor: the stored description of a series of chunks without a gap, and of their
 * bases. Times are epoch milliseconds. A chain of 0.3.0 lacks the last four components, and one of
 * 0.4.0 the last one.
 *
 * @param name the collection's name
 * @param peer the peer that wrote to it last
 * @param firstChunk the lowest number of a chunk that has not expired
 * @param bases oldest first
 * @param session the session of the last writer
 * @param aliveMillis when the writer last showed that it exists, which it does daily, also while
 *     the collection is idle
 * @param incident the last damage that was found
 * @param timeline absent until a writer of 0.5.0 has had the chain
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
    @Nullable End end,
    @Nullable ArchiveSession session,
    long aliveMillis,
    @Nullable Incident incident,
    @Nullable Timeline timeline) {
  static final int FORMAT = 1;

  /** Orders the chains of a collection as they were written. */
  static final Comparator<Chain> BY_SUCCESSION =
      Comparator.comparingLong((Chain chain) -> chain.times().era())
          .thenComparingLong(Chain::startedMillis);

  /**
   * A backup that has every operation of the chunks up to {@code chunk}.
   *
   * @param capturedMillis the first moment that it restores; it has no write of a later time
   * @param index the catalog index of its checkpoint. A log with a higher incarnation began after
   *     the base.
   * @param damage why the backup could not be restored at the last inspection
   * @param hole the first missing chunk between this base and the next, as of the last inspection
   */
  record Base(
      String backup,
      long startedMillis,
      long capturedMillis,
      long sizeBytes,
      long chunk,
      long index,
      @Nullable BaseDamage damage,
      @Nullable Hole hole) {
    Base {
      Objects.requireNonNull(backup);
    }

    Base(
        String backup,
        long startedMillis,
        long capturedMillis,
        long sizeBytes,
        long chunk,
        long index) {
      this(backup, startedMillis, capturedMillis, sizeBytes, chunk, index, null, null);
    }

    Base with(@Nullable BaseDamage newDamage, @Nullable Hole newHole) {
      return new Base(
          backup, startedMillis, capturedMillis, sizeBytes, chunk, index, newDamage, newHole);
    }

    /** Describes the base's damage or its hole, if it has either. */
    Optional<String> problem() {
      return Optional.ofNullable(damage)
          .map(BaseDamage::reason)
          .or(() -> Optional.ofNullable(hole).map(Hole::reason));
    }
  }

  /**
   * A chunk that is missing or damaged, and the moment up to which those before it are complete.
   */
  record Hole(long chunk, long completeMillis) {
    String reason() {
      return "the archive lacks its chunk " + chunk + ", which is missing or damaged";
    }
  }

  /**
   * When and why the chain ended. It is deleted when that time is older than its retention.
   *
   * @param lastChunk the file name of the last chunk, if the chain's own writer has ended it
   */
  record End(long millis, String reason, @Nullable String lastChunk) {}

  /**
   * Damage that was found. It stays in the descriptor after a new base has repaired the chain, so
   * that an operator learns of it.
   */
  record Incident(long millis, String description) {}

  Chain {
    Objects.requireNonNull(collection);
    Objects.requireNonNull(id);
    Objects.requireNonNull(name);
    Objects.requireNonNull(peer);
    bases = List.copyOf(bases);
  }

  /** Returns a chain that has no base, retention or session yet. */
  static Chain empty(UUID collection, UUID id, String name, PeerId peer, long startedMillis) {
    return new Chain(
        FORMAT,
        collection,
        id,
        name,
        peer,
        0,
        startedMillis,
        0,
        List.of(),
        null,
        null,
        0,
        null,
        null);
  }

  /**
   * Returns the chain's timeline. A chain of an earlier release counts as being in the first era,
   * without steps of the clock.
   */
  Timeline times() {
    return Objects.requireNonNullElse(timeline, Timeline.FIRST);
  }

  Duration retention() {
    return Duration.ofSeconds(retainSec);
  }

  /** Returns the bases without known damage, oldest first. */
  List<Base> usableBases() {
    return bases.stream().filter(base -> base.damage() == null).toList();
  }

  Optional<Base> newestBase() {
    return baseAt(Long.MAX_VALUE);
  }

  /** Returns the newest usable base that has no write of a later time. */
  Optional<Base> baseAt(long millis) {
    return usableBases().reversed().stream()
        .filter(base -> base.capturedMillis() <= millis)
        .findFirst();
  }

  /**
   * Returns the first moment that a later usable base restores, or {@link Long#MAX_VALUE} if there
   * is none.
   */
  long supersededMillis(Base base) {
    return bases.subList(bases.indexOf(base) + 1, bases.size()).stream()
        .filter(later -> later.damage() == null)
        .mapToLong(Base::capturedMillis)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Returns the number of a chunk from which to list the chain's end: that of the last base, or
   * else the first.
   */
  long recentChunk() {
    return bases.isEmpty() ? firstChunk : bases.getLast().chunk();
  }

  Optional<ChunkName> lastChunk() {
    return Optional.ofNullable(end).map(End::lastChunk).flatMap(ChunkName::parse);
  }

  /**
   * Returns true if the chain's session has another owner than the given one. A chain without a
   * session is never foreign.
   */
  boolean isForeignTo(ArchiveSession own) {
    return session != null && !session.owner().equals(own.owner());
  }

  /**
   * Returns true if the chain's session is a rival of the given one: it has the same owner, but is
   * neither that session nor an earlier one.
   */
  boolean hasRivalOf(ArchiveSession own) {
    return session != null && !isForeignTo(own) && !own.continues(session);
  }

  /**
   * Adds a base. It replaces one of the same name, which a new backup can get if the old one's
   * files are lost.
   */
  Chain with(Base base) {
    var others = bases.stream().filter(other -> !other.backup().equals(base.backup()));
    return retaining(firstChunk, Stream.concat(others, Stream.of(base)).toList());
  }

  Chain retaining(long first, List<Base> kept) {
    return copy(peer, retainSec, first, kept, end, session, aliveMillis, incident, timeline);
  }

  Chain retainedFor(Duration retention) {
    return copy(
        peer,
        retention.toSeconds(),
        firstChunk,
        bases,
        end,
        session,
        aliveMillis,
        incident,
        timeline);
  }

  Chain writtenBy(PeerId writer, ArchiveSession current, long nowMillis) {
    return copy(writer, retainSec, firstChunk, bases, end, current, nowMillis, incident, timeline);
  }

  Chain after(@Nullable Incident latest) {
    return copy(peer, retainSec, firstChunk, bases, end, session, aliveMillis, latest, timeline);
  }

  Chain with(End moved) {
    return copy(
        peer, retainSec, firstChunk, bases, moved, session, aliveMillis, incident, timeline);
  }

  Chain with(Timeline times) {
    return copy(peer, retainSec, firstChunk, bases, end, session, aliveMillis, incident, times);
  }

  /** Returns the chain with an end, unless it has one already. */
  Chain ended(long millis, String reason) {
    return ended(new End(millis, reason, null));
  }

  Chain ended(End next) {
    return end == null ? with(next) : this;
  }

  /** Returns a copy with other values for all components that can change. */
  private Chain copy(
      PeerId peer,
      long retainSec,
      long firstChunk,
      List<Base> bases,
      @Nullable End end,
      @Nullable ArchiveSession session,
      long aliveMillis,
      @Nullable Incident incident,
      @Nullable Timeline timeline) {
    return new Chain(
        format,
        collection,
        id,
        name,
        peer,
        retainSec,
        startedMillis,
        firstChunk,
        bases,
        end,
        session,
        aliveMillis,
        incident,
        timeline);
  }

  /**
   * Records what an inspection has found for the bases that the chain still has. A new problem
   * becomes its incident.
   */
  Chain inspected(List<Base> found, long nowMillis) {
    var latest = incident;
    var updated = new ArrayList<Base>();
    for (var base : bases) {
      var now =
          found.stream()
              .filter(other -> other.with(null, null).equals(base.with(null, null)))
              .findAny()
              .orElse(base);
      if (now.problem().isPresent() && !now.problem().equals(base.problem())) {
        latest = new Incident(nowMillis, now.problem().get());
      }
      updated.add(now);
    }
    return retaining(firstChunk, updated).after(latest);
  }
}
