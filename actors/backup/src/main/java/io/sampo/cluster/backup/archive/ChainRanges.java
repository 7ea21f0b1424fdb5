package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.archive.ArchiveCalls.StoredRange;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Derives the ranges of a chain from its bases, holes and timeline. */
final class ChainRanges {
  private static final String CLOCK_STEPPED = "gap: the clock stepped forward";

  private ChainRanges() {}

  /**
   * Returns the ranges, oldest first. The last one may be empty, and then only reports how the
   * chain ends.
   *
   * @param peer a peer whose store has the chain
   * @param recent the chunks after the newest usable base, if they were listed. For the older
   *     chunks, the result of the last inspection is used.
   */
  static List<StoredRange> of(Chain chain, PeerId peer, Optional<ChunkLine> recent) {
    var reason = chain.end() == null ? null : chain.end().reason();
    var ranges = new ArrayList<StoredRange>();
    for (var base : chain.usableBases()) {
      long superseded = chain.supersededMillis(base);
      var line = recent.filter(_ -> superseded == Long.MAX_VALUE);
      var hole =
          Optional.ofNullable(base.hole())
              .or(() -> line.flatMap(found -> found.holeBefore(superseded, chain.lastChunk())))
              .orElse(null);
      long to =
          hole == null
              ? line.map(ChunkLine::completeMillis).orElse(superseded - 1)
              : hole.completeMillis();
      // No range goes beyond the moment up to which the recent chunks are complete. If a hole
      // closely follows the newest base, that limit also shortens the previous base's range.
      long limit = recent.map(ChunkLine::completeMillis).filter(millis -> millis > 0).orElse(to);
      var range = range(chain, peer, base.capturedMillis());
      if (!ranges.isEmpty() && ranges.getLast().toMillis() + 1 >= base.capturedMillis()) {
        range = ranges.removeLast();
        to = Math.max(to, base.capturedMillis() - 1);
      }
      ranges.add(
          range.until(Math.min(to, limit), hole == null ? reason : hole.reason(), hole != null));
    }
    if (ranges.isEmpty()) {
      var problem =
          chain.bases().isEmpty() ? Optional.<String>empty() : chain.bases().getLast().problem();
      ranges.add(
          range(chain, peer, Long.MAX_VALUE).until(0, problem.orElse(reason), problem.isPresent()));
    }
    return ranges.stream().flatMap(range -> split(range, chain.times()).stream()).toList();
  }

  /**
   * Splits a range where the clock has stepped forward, and leaves out the moments that it skipped.
   * The misdated moments become a range of their own.
   */
  private static List<StoredRange> split(StoredRange whole, Timeline times) {
    var cuts = new ArrayList<>(times.steps());
    long misdated = Objects.requireNonNullElse(times.misdatedMillis(), Long.MAX_VALUE);
    if (misdated != Long.MAX_VALUE
        && cuts.stream().noneMatch(cut -> cut.fromMillis() == misdated)) {
      cuts.add(new Timeline.Skip(misdated, misdated + 1, Timeline.Cause.STEP));
    }
    cuts.sort(Comparator.comparingLong(Timeline.Skip::fromMillis));
    var parts = new ArrayList<StoredRange>();
    var rest = whole.from(whole.fromMillis(), whole.fromMillis() > misdated);
    for (var cut : cuts) {
      // An open chain is complete beyond its last chunk, so its range reaches every recorded step.
      boolean isReached = rest.toMillis() > cut.fromMillis() || rest.endReason() == null;
      if (rest.fromMillis() < cut.toMillis() && isReached) {
        if (rest.fromMillis() <= cut.fromMillis()) {
          parts.add(rest.until(Math.min(rest.toMillis(), cut.fromMillis()), CLOCK_STEPPED, false));
        }
        rest = rest.from(cut.toMillis(), cut.toMillis() > misdated);
      }
    }
    parts.add(rest);
    return parts;
  }

  private static StoredRange range(Chain chain, PeerId peer, long fromMillis) {
    return new StoredRange(
        chain.collection(),
        chain.id(),
        chain.name(),
        peer,
        chain.retainSec(),
        fromMillis,
        0,
        null,
        false,
        chain.session() == null ? null : chain.session().owner(),
        chain.startedMillis(),
        chain.times().era(),
        false);
  }
}
