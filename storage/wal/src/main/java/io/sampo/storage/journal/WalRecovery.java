package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the WAL and its index. Each is the other's witness: a damaged index is rebuilt from
 * the log, and the index tells which events a damaged log has lost ({@link WalLosses}). Damage
 * fails no recovery, and nothing but a torn tail is ever truncated or overwritten.
 */
final class WalRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);

  static final String INDEX_FOLDER = "index-java";

  private final WalSegmentStore files;
  private final JournalSettings settings;
  private final WalIndexOpener opener;

  /** The end of the log if a writer has it open. */
  private final @Nullable LogPosition openEnd;

  /** Returns the highest numbers that replicas may have reached in anonymous holes. */
  private final Function<WalLosses, Map<String, Long>> bounds;

  private WalRecovery(
      WalSegmentStore files,
      JournalSettings settings,
      @Nullable LogPosition openEnd,
      Function<WalLosses, Map<String, Long>> bounds) {
    this.files = files;
    this.settings = settings;
    this.opener = new WalIndexOpener(files, settings.folder().resolve(INDEX_FOLDER));
    this.openEnd = openEnd;
    this.bounds = bounds;
  }

  /** A recovered log with its up-to-date index, and the damage that was found on the way. */
  record Recovered(LogIndex index, WalIndexCheckpoint end, List<WalHole> holes) {}

  /**
   * Finds the end of the log and updates the index. The caller must truncate any torn tail before
   * appending.
   *
   * @throws StorageException if the log has an unknown format, or no index can be written
   */
  static Recovered atStart(WalSegmentStore files, JournalSettings settings, WalOwner owner)
      throws IOException {
    return new WalRecovery(files, settings, null, losses -> losses.bounds(owner.persistenceIds()))
        .recover();
  }

  /** Restores the index of an open log, whose durable end and highest numbers are known. */
  static Recovered whileOpen(
      WalSegmentStore files, JournalSettings settings, LogPosition end, Map<String, Long> highest)
      throws IOException {
    return new WalRecovery(files, settings, end, _ -> highest).recover();
  }

  private Recovered recover() throws IOException {
    try {
      return followOrRelease(opener.open());
    } catch (StorageException e) {
      if (e.failure() instanceof StorageFailure.Lost(var file, var detail)
          && file.startsWith(opener.folder())) {
        return followOrRelease(opener.recreate("is unusable (%s)".formatted(detail)));
      }
      throw e;
    }
  }

  private Recovered followOrRelease(LogIndex index) throws IOException {
    try {
      return follow(index);
    } catch (IOException | RuntimeException e) {
      index.release();
      throw e;
    }
  }

  /** Brings the index up to date with the log. */
  private Recovered follow(LogIndex index) throws IOException {
    var before = index.checkpoint().orElse(WalIndexCheckpoint.NONE);
    var losses = new WalLosses(index, before, settings.segmentBytes());
    var written = Objects.requireNonNullElse(openEnd, losses.indexed());
    var holes = new ArrayList<>(checkSegments(written.segment()));
    var segments = files.segments();
    var first = LogPosition.startOf(segments.getFirst());
    var start = index.durable().orElse(first);

    var scanner = new LogRecoveryScanner(files, index, before, written, losses);
    var end = scanner.follow(segments, start);
    boolean endsInDamage = isIn(end, losses.holes());
    if (before.indexed().compareTo(end.indexed()) > 0 && !endsInDamage) {
      throw new StorageException(
          new StorageFailure.Lost(
              opener.folder(),
              "it reaches beyond the end of the log, so writes that were acknowledged without an fsync are lost"));
    }
    var gaps = index.recount(segments);
    if (start.compareTo(first) > 0 && !(gaps.isEmpty() && missing(index, segments).isEmpty())) {
      // LevelDB skips damaged batches without an error, so the log may still have these events.
      scanner.follow(segments, first);
      gaps = index.recount(segments);
    }
    index.evictBefore(gaps);
    if (losses.hasAnonymousHoles()) {
      index.apply(losses.entries(gaps.live(), bounds.apply(losses)), scanner.progress(), false);
    }
    holes.addAll(losses.holes());
    holes.addAll(missing(index, segments));
    warnOfTail(scanner.tail());
    return new Recovered(
        index, isIn(end, holes) ? endAfterDamage(end, scanner.tail()) : end, holes);
  }

  private static boolean isIn(WalIndexCheckpoint end, List<WalHole> holes) {
    return holes.stream().anyMatch(hole -> hole.segment() == end.indexed().segment());
  }

  /**
   * Makes sure that the log has a last segment, and returns the damaged headers. These lose
   * nothing, because each record names its segment.
   *
   * @param lastKnown the last segment that is known to have been finished, or 0
   */
  private List<WalHole> checkSegments(int lastKnown) throws IOException {
    var segments = files.segments();
    var holes = new ArrayList<WalHole>();
    if (segments.isEmpty() && lastKnown == 0) {
      WalWriter.createSegment(files, 1);
    } else if (segments.isEmpty() || segments.getLast() < lastKnown) {
      files.create(lastKnown).close(); // an empty file shows the loss to later recoveries too
      files.forceFolder();
      holes.add(new WalHole(lastKnown, 0, WalHole.UNKNOWN_END, WalSegmentStore.MISSING));
    }
    for (int segment : segments) {
      var problem = headerProblem(segment);
      if (problem.isEmpty()) {
        continue;
      }
      long size = files.size(segment);
      if (segment == segments.getLast() && segment > lastKnown && size <= SegmentHeader.BYTES) {
        LOG.warn(
            "WAL segment {} was never finished; discarding its {} bytes",
            files.path(segment),
            size);
        files.delete(segment);
        WalWriter.createSegment(files, segment);
      } else {
        holes.add(new WalHole(segment, 0, SegmentHeader.BYTES, problem.get()));
      }
    }
    return holes;
  }

  private Optional<String> headerProblem(int segment) throws IOException {
    try {
      var header = files.read(segment, 0, SegmentHeader.BYTES);
      var problem = SegmentHeader.problem(header, segment);
      if (problem != null && SegmentHeader.isOfUnknownFormat(header)) {
        throw StorageException.corrupt(files.path(segment), 0, problem);
      }
      return Optional.ofNullable(problem);
    } catch (IOException e) {
      return Optional.of(WalSegmentStore.damageOf(e).orElseThrow(() -> e));
    }
  }

  /** Returns the missing segments that the index refers to. */
  private static List<WalHole> missing(LogIndex index, List<Integer> segments) {
    var needed = new TreeSet<Integer>();
    index.space().liveSegments().forEach(needed::add);
    index.states().values().forEach(state -> needed.add(state.deletionSegment));
    return needed.stream()
        .filter(segment -> segment > 0 && !segments.contains(segment))
        .map(segment -> new WalHole(segment, 0, WalHole.UNKNOWN_END, WalSegmentStore.MISSING))
        .toList();
  }

  /** Continues the log in a new segment, unless an open writer will do that itself. */
  private WalIndexCheckpoint endAfterDamage(
      WalIndexCheckpoint end, LogRecoveryScanner.@Nullable TornTail tail) throws IOException {
    if (openEnd != null) {
      return WalIndexCheckpoint.at(openEnd);
    }
    int damaged = end.indexed().segment();
    try (var file = files.open(damaged)) {
      if (tail != null) {
        file.truncate(tail.from().offset());
      }
      file.force();
    } catch (IOException e) {
      LOG.warn("cannot finish the damaged WAL segment {}: {}", files.path(damaged), e.toString());
    }
    WalWriter.createSegment(files, damaged + 1);
    return WalIndexCheckpoint.at(LogPosition.startOf(damaged + 1));
  }

  private void warnOfTail(LogRecoveryScanner.@Nullable TornTail tail) {
    if (tail != null) {
      LOG.warn(
          "WAL segment {} ends in an incomplete write: {} bytes from byte {} on are discarded (at"
              + " byte {}: {})",
          files.path(tail.from().segment()),
          tail.bytes(),
          tail.from().offset(),
          tail.badOffset(),
          tail.problem());
    }
  }
}
