package io.sampo.storage.salvage;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses each point of a damaged shard from the remnants of its replicas. Not thread-safe.
///
/// A source is *current* if its files and the operations that will be replayed on the result add up
/// to all of the shard's operations. The others are *stale*. For each id, the first rule applies:
///
/// 1. The first current source that has the point intact, or is sure not to have it, decides.
/// 2. A current source's doubtful point is intact once the other sources have shown all points that
///    its lost records changed, and this is none of them.
/// 3. If a current source knows the timestamps of the last version, any verified copy of that
///    version is taken. So are two unverified copies that are equal.
/// 4. The point is *uncertain* if a copy is left that is not known to be outdated, or else *lost*.
///
/// So a stale source alone never adds a point, and no rule depends on a tombstone.
public final class RemnantMerger {
  /**
   * One replica's remains.
   *
   * @param remnants reads them in the order of their ids, as often as it is called
   * @param lacks tests whether a write is known not to be in its files
   */
  public record Source(
      Supplier<Stream<Remnant>> remnants, Holes holes, boolean isCurrent, Predicate<Stamp> lacks) {
    /** Returns the only source of a shard. */
    public static Source of(Remains remains) {
      return new Source(remains::remnants, remains.holes(), true, _ -> false);
    }
  }

  /** Receives the outcome for each id, in ascending order. */
  public interface Sink {
    /** Receives a point or a tombstone. */
    void saved(ReplicatedPoint point);

    default void uncertain(ReplicatedPoint point) {}

    default void lost(PointId id) {}
  }

  private record Offer(Source source, Remnant remnant) {}

  private final List<Source> sources;
  private final List<Source> current;
  private final Predicate<PointId> isOverwritten;

  /** The sources to which rule 2 applies. */
  private final Set<Source> cleared = new HashSet<>();

  /**
   * Prepares the merge, which may read all sources once.
   *
   * @param isOverwritten tests whether a replayed operation replaces or deletes the whole point
   */
  public RemnantMerger(List<Source> sources, Predicate<PointId> isOverwritten) {
    this.sources = List.copyOf(sources);
    this.isOverwritten = isOverwritten;
    current = sources.stream().filter(Source::isCurrent).toList();
    if (current.size() > 1 && current.stream().anyMatch(source -> source.holes().changes() > 0)) {
      offersById()
          .flatMap(offers -> offers.stream().filter(offer -> isRefuted(offer, offers)))
          .collect(Collectors.groupingBy(Offer::source, Collectors.counting()))
          .forEach((source, refuted) -> {
            if (source.isCurrent() && refuted == source.holes().changes()) {
              cleared.add(source);
            }
          });
    }
  }

  private Stream<List<Offer>> offersById() {
    var offers = new ArrayList<Iterator<Offer>>();
    for (var source : sources) {
      offers.add(source.remnants().get().map(remnant -> new Offer(source, remnant)).iterator());
    }
    return new IdMerge<>(offers, offer -> offer.remnant().id()).stream();
  }

  /** Returns true if another source shows that a lost record has changed this doubtful point. */
  private boolean isRefuted(Offer offer, List<Offer> offers) {
    var remnant = offer.remnant();
    return remnant.kind() == Remnant.Kind.DOUBTFUL
        && current.stream()
            .anyMatch(other ->
                find(offers, other)
                    .map(Remnant::lastWrite)
                    .map(write ->
                        write.isAfter(remnant.lastWrite()) && !offer.source().lacks().test(write))
                    .orElse(
                        other.holes().listsAll()
                            && !other.lacks().test(remnant.point().stamps().existence())));
  }

  private static Optional<Remnant> find(List<Offer> offers, Source source) {
    return offers.stream()
        .filter(offer -> offer.source().equals(source))
        .map(Offer::remnant)
        .findAny();
  }

  /** Reads all sources, and passes the outcome to the sink. May be repeated. */
  public Losses merge(Sink sink) {
    var run = new Run(sink);
    offersById().forEach(run::decide);
    return new Losses(
        run.saved, run.lost.toIds(), run.uncertain.toIds(), run.unnamed(), run.sourcesAgree());
  }

  private static final class IdCounter {
    private final List<PointId> first = new ArrayList<>();
    private long count;

    void add(PointId id) {
      if (count++ < Losses.Ids.MAX_LISTED) {
        first.add(id);
      }
    }

    Losses.Ids toIds() {
      return new Losses.Ids(count, List.copyOf(first));
    }
  }

  private final class Run {
    private final Sink sink;
    private final IdCounter lost = new IdCounter();
    private final IdCounter uncertain = new IdCounter();

    /** How many points each source should have listed, but did not. */
    private final Map<Source, Long> unlisted = new HashMap<>();

    private long saved;

    Run(Sink sink) {
      this.sink = sink;
    }

    void decide(List<Offer> offers) {
      for (var source : current) {
        var remnant = find(offers, source).orElse(null);
        if (remnant == null && source.holes().listsAll()) {

          return;
        }
        if (remnant != null && remnant.kind() == Remnant.Kind.INTACT) {
          save(remnant, offers);
          return;
        }
      }
      offers.stream()
          .filter(offer -> isCleared(offer, offers) || isConfirmed(offer, offers))
          .findFirst()
          .ifPresentOrElse(offer -> save(offer.remnant(), offers), () -> giveUp(offers));
    }

    private boolean isCleared(Offer offer, List<Offer> offers) {
      return offer.remnant().kind() == Remnant.Kind.DOUBTFUL
          && cleared.contains(offer.source())
          && !isRefuted(offer, offers);
    }

    private static boolean isConfirmed(Offer offer, List<Offer> offers) {
      var copy = offer.remnant();
      return offers.stream()
          .filter(other -> other.source().isCurrent() && !other.source().equals(offer.source()))
          .map(Offer::remnant)
          .filter(copy::isSameVersion)
          .anyMatch(last ->
              switch (last.kind()) {
                case STAMPS_ONLY -> copy.hasVerifiedContent();
                case UNVERIFIED ->
                    copy.hasVerifiedContent() || (copy.hasContent() && copy.hasSameContent(last));
                case INTACT, DOUBTFUL, ID_ONLY -> false;
              });
    }

    private void save(Remnant remnant, List<Offer> offers) {
      sink.saved(remnant.point());
      if (remnant.isTombstone()) {
        return;
      }
      saved++;
      for (var source : sources) {
        if (find(offers, source).isEmpty()
            && !source.lacks().test(remnant.point().stamps().existence())) {
          unlisted.merge(source, 1L, Long::sum);
        }
      }
    }

    private void giveUp(List<Offer> offers) {
      var remnants = offers.stream().map(Offer::remnant).toList();
      var id = remnants.getFirst().id();
      var lastWrite =
          remnants.stream().map(Remnant::lastWrite).reduce(Stamp.BEGINNING, Stamp::later);
      boolean isListed = offers.stream().anyMatch(offer -> offer.source().isCurrent());
      var best =
          remnants.stream()
              .filter(remnant -> remnant.hasContent() && remnant.lastWrite().equals(lastWrite))
              .findFirst()
              .orElse(null);
      if (isOverwritten.test(id)) {
        return;
      }
      if (best != null && !best.isTombstone()) {
        uncertain.add(id);
        sink.uncertain(best.point());
      } else if (best != null && remnants.stream().allMatch(Remnant::hasContent)) {
        sink.saved(best.point());
      } else if (isListed) {
        lost.add(id);
        sink.lost(id);
      }
    }

    boolean sourcesAgree() {
      long agreeing =
          sources.stream()
              .filter(source -> source.holes().rows() == 0 && !unlisted.containsKey(source))
              .count();
      return current.size() == sources.size() && agreeing > 1 && saved > 0;
    }

    OptionalLong unnamed() {
      return current.stream()
          .filter(source -> source.holes().isCounted())
          .mapToLong(
              source -> Math.max(0, source.holes().rows() - unlisted.getOrDefault(source, 0L)))
          .min();
    }
  }
}
