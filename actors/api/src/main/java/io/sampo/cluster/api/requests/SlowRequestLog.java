package io.sampo.cluster.api.requests;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.model.Profile;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps this node's slowest recent point requests, for each kind of request. Requests with the same
 * endpoint, collection and {@linkplain LoggedRequestAbbreviator abbreviated body} share an entry.
 * For a request that is not slow, the only overhead is a threshold check. Thread-safe.
 */
public final class SlowRequestLog {
  /** Default latency from which a request counts as slow, the same as in Qdrant. */
  public static final Duration DEFAULT_THRESHOLD = Duration.ofMillis(50);

  static final int MAX_ENTRIES_PER_KIND = 32;

  /**
   * How long an entry stays in the slow request log. Entries expire so that very slow requests from
   * an old incident do not crowd out newer ones.
   */
  static final Duration RETENTION = Duration.ofHours(24);

  static final int MAX_COLLECTION_BYTES = 1024;

  /** Bounds a full log to about 15 MB. */
  private static final int MAX_PROFILE_STEPS = 200;

  private static final Comparator<Entry> SLOWEST_FIRST =
      Comparator.comparing(Entry::duration).reversed();

  private final long thresholdNanos;
  private final InstantSource clock;
  private final Map<RequestKind, List<Entry>> byKind = new EnumMap<>(RequestKind.class);

  /**
   * The key by which similar slow requests are grouped. {@code body} is the abbreviated request
   * body as JSON.
   */
  public record Shape(RequestKind kind, String endpoint, String collection, String body) {}

  /**
   * The slowest of a group of similar requests.
   *
   * @param count how many of them were slow enough for the log
   */
  public record Entry(
      Shape shape, Duration duration, Instant finished, long count, Profile profile) {
    private Entry merge(Entry other) {
      var slower = duration.compareTo(other.duration) >= 0 ? this : other;
      return new Entry(
          shape, slower.duration, slower.finished, count + other.count, slower.profile);
    }
  }

  public SlowRequestLog(Duration threshold, InstantSource clock) {
    thresholdNanos = threshold.toNanos();
    this.clock = clock;
  }

  boolean isSlow(long nanos) {
    return nanos >= thresholdNanos;
  }

  /**
   * Records a finished request if it was slow.
   *
   * @param summarizer converts the body to JSON; called only if the request enters the log
   */
  <B> void record(
      String endpoint,
      String collection,
      long nanos,
      B body,
      Function<B, String> summarizer,
      Supplier<Profile> profile) {
    if (!isSlow(nanos)) {
      return;
    }
    var duration = Duration.ofNanos(nanos);
    var kind = RequestKind.of(endpoint);
    if (kind.isPresent() && admits(kind.get(), duration)) {
      var name = ErrorTextTruncator.abbreviate(collection, MAX_COLLECTION_BYTES);
      var shape = new Shape(kind.get(), endpoint, name, summarizer.apply(body));
      add(
          new Entry(
              shape, duration, clock.instant(), 1, profile.get().truncate(MAX_PROFILE_STEPS)));
    }
  }

  /**
   * Returns the slowest logged requests, restricted to request kinds whose name contains {@code
   * label}.
   */
  public synchronized List<Entry> slowest(String label, long limit) {
    return Stream.of(RequestKind.values())
        .filter(kind -> kind.label().contains(label))
        .flatMap(kind -> unexpired(kind).stream())
        .sorted(SLOWEST_FIRST)
        .limit(limit)
        .toList();
  }

  private synchronized boolean admits(RequestKind kind, Duration duration) {
    var entries = unexpired(kind);
    return entries.size() < MAX_ENTRIES_PER_KIND
        || duration.compareTo(entries.getLast().duration()) > 0;
  }

  private synchronized void add(Entry added) {
    var entries = unexpired(added.shape().kind());
    var same = entries.stream().filter(entry -> entry.shape().equals(added.shape())).findAny();
    same.ifPresent(entries::remove);
    entries.add(same.map(added::merge).orElse(added));
    entries.sort(SLOWEST_FIRST);
    if (entries.size() > MAX_ENTRIES_PER_KIND) {
      entries.removeLast();
    }
  }

  private List<Entry> unexpired(RequestKind kind) {
    var entries = byKind.computeIfAbsent(kind, _ -> new ArrayList<>());
    var oldest = clock.instant().minus(RETENTION);
    entries.removeIf(entry -> entry.finished().isBefore(oldest));
    return entries;
  }
}
