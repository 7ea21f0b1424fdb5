package io.sampo.cluster.backup.archive;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The line of chunks after a base, in which each continues the one before, up to the first that is
 * missing. A former writer may have stored chunks beside its successor's, and the line then takes
 * the branch with the highest term. A chunk of release 0.3.0 names no parent, so all chunks with
 * the previous number count as its parents.
 *
 * @param chunks in order, without the base's own
 * @param completeMillis the moment up to which they have all writes
 * @param last the newest of them, or else the base's own if that exists
 * @param isCut true if a later chunk exists that does not descend from them
 */
record ChunkLine(
    long baseChunk,
    List<StoredChunk> chunks,
    long completeMillis,
    @Nullable ChunkName last,
    boolean isCut) {

  /**
   * Follows the chunks until they are complete up to a moment.
   *
   * @param listed the stored chunks from the base's own on, ordered by number
   */
  static ChunkLine follow(Iterator<StoredChunk> listed, long baseChunk, long untilMillis) {
    var descendants = new TreeMap<Long, List<StoredChunk>>();
    ChunkName newest = null;
    long baseTerm = 0;
    long stop = Long.MAX_VALUE;
    while (listed.hasNext()) {
      var chunk = listed.next();
      var name = chunk.name();
      if (name.number() > stop) {
        break;
      }
      newest = newest == null ? name : Collections.max(List.of(newest, name), ChunkName.BY_WRITER);
      if (name.number() == baseChunk) {
        baseTerm = Math.max(baseTerm, name.term());
      }
      // The first chunk after the base needs no parent, because the base's own chunk may be lost
      // without harm. A chunk with a lower term than the base's is on an abandoned branch.
      boolean descends =
          name.number() <= baseChunk + 1
              ? name.term() >= baseTerm
              : name.term() >= baseTerm && !parents(name, descendants).isEmpty();
      if (descends) {
        descendants.computeIfAbsent(name.number(), _ -> new ArrayList<>()).add(chunk);
      }
      if (name.completeMillis() >= untilMillis && name.equals(newest)) {
        stop = name.number();
      }
    }
    var last =
        descendants.values().stream().flatMap(List::stream).max(StoredChunk.BY_WRITER).orElse(null);
    if (last == null) {
      return new ChunkLine(baseChunk, List.of(), 0, null, newest != null);
    }
    return new ChunkLine(
        baseChunk,
        ancestry(last, descendants, baseChunk),
        last.name().completeMillis(),
        last.name(),
        newest != null && ChunkName.BY_WRITER.compare(newest, last.name()) > 0);
  }

  private static List<StoredChunk> parents(ChunkName child, Map<Long, List<StoredChunk>> byNumber) {
    var parent = child.parent();
    return byNumber.getOrDefault(child.number() - 1, List.of()).stream()
        .filter(chunk -> parent == null || chunk.name().id() == parent)
        .toList();
  }

  private static List<StoredChunk> ancestry(
      StoredChunk last, Map<Long, List<StoredChunk>> byNumber, long baseChunk) {
    var chunks = new ArrayList<StoredChunk>();
    var level = List.of(last);
    for (long number = last.name().number(); number > baseChunk; number--) {
      chunks.addAll(level.reversed());
      level =
          level.stream()
              .flatMap(chunk -> parents(chunk.name(), byNumber).stream())
              .distinct()
              .toList();
    }
    return List.copyOf(chunks.reversed());
  }

  /** Returns the end of the line, as the hole that the next chunk would be if it is missing. */
  Chain.Hole end() {
    return new Chain.Hole((last == null ? baseChunk : last.number()) + 1, completeMillis);
  }

  /**
   * Returns the hole that keeps the line from reaching a moment, if a chunk is known to be missing.
   *
   * @param written a chunk that is known to have been stored. Without it, the loss of the last
   *     chunks would look like the chain's end.
   */
  Optional<Chain.Hole> holeBefore(long millis, Optional<ChunkName> written) {
    boolean lacksLast =
        written
            .filter(name -> name.number() > baseChunk)
            .filter(name -> last == null || ChunkName.BY_WRITER.compare(name, last) > 0)
            .isPresent();
    return Optional.of(end()).filter(_ -> completeMillis < millis && (isCut || lacksLast));
  }
}
