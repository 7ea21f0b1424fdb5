package io.sampo.cluster.data.routing.read;

import io.sampo.storage.digest.ContentHash;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.write.PointConflictResolver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the responses of replicas to one read, and picks the newest version of the points on
 * which they differ. A version is a list of items, because a scroll with {@code order_by} returns a
 * point once for each value. It is empty if the replica did not return the point.
 */
final class ReadConsistencyResolver {
  private ReadConsistencyResolver() {}

  /**
   * The outcome of comparing responses.
   *
   * @param agreed the items that all replicas returned alike
   * @param disputed the ids of all other points that any replica returned
   */
  record Comparison(List<ScoredPoint> agreed, Set<PointId> disputed) {}

  /**
   * One replica's response for disputed points.
   *
   * @param stamps their write timestamps, read before the items so that the items are at least as
   *     new
   */
  record StampedResponse(Map<PointId, PointWriteTimestamps> stamps, List<ScoredPoint> items) {}

  private record Version(PointWriteTimestamps stamps, List<ScoredPoint> items) {}

  static long count(List<Long> responses, ReadQuorum need) {
    var sorted = responses.stream().sorted().toList();
    return need.majority() ? sorted.get(sorted.size() / 2) : sorted.getFirst();
  }

  static Comparison compare(List<List<ScoredPoint>> responses) {
    var agreed = new ArrayList<ScoredPoint>();
    var disputed = new LinkedHashSet<PointId>();
    versionsById(responses)
        .forEach((id, versions) -> {
          var comparable = stripUnloaded(versions);
          if (comparable.stream().allMatch(version -> same(comparable.getFirst(), version))) {
            agreed.addAll(comparable.getFirst());
          } else {
            disputed.add(id);
          }
        });
    return new Comparison(agreed, disputed);
  }

  /**
   * Returns the newest version of each point, unless that is deleted or does not match the read.
   */
  static List<ScoredPoint> newest(List<StampedResponse> responses, VersionChoice choice) {
    var resolved = new ArrayList<ScoredPoint>();
    versionsById(responses.stream().map(StampedResponse::items).toList())
        .forEach((id, items) -> {
          var versions = new ArrayList<Version>();
          for (int i = 0; i < items.size(); i++) {
            var stamp = responses.get(i).stamps().getOrDefault(id, PointWriteTimestamps.UNKNOWN);
            versions.add(new Version(stamp, items.get(i)));
          }
          resolved.addAll(resolve(id, versions, choice));
        });
    return resolved;
  }

  /** Merges the versions that no other one supersedes, or takes one of them. */
  private static List<ScoredPoint> resolve(
      PointId id, List<Version> versions, VersionChoice choice) {
    var all =
        versions.stream().map(Version::stamps).reduce(PointWriteTimestamps::joined).orElseThrow();
    var newest =
        versions.stream()
            .filter(version -> !all.existence().isAfter(version.stamps().existence()))
            .filter(version -> versions.stream().noneMatch(other -> supersedes(other, version)))
            .toList();
    var found = newest.stream().filter(version -> !version.items().isEmpty()).toList();
    if (found.isEmpty()) {
      return List.of();
    }
    if (choice.mayMerge()) {
      return found.stream().reduce(ReadConsistencyResolver::merge).orElseThrow().items();
    }
    var chosen =
        choice.choose(
            id, found.stream().reduce(ReadConsistencyResolver::later).orElseThrow().stamps());
    return found.stream()
        .filter(version -> version.stamps().equals(chosen))
        .findFirst()
        .map(Version::items)
        .orElse(List.of());
  }

  private static Version later(Version one, Version other) {
    return other.stamps().latest().isAfter(one.stamps().latest()) ? other : one;
  }

  private static boolean supersedes(Version one, Version other) {
    return hasLaterWrite(one.stamps(), other.stamps())
        && !hasLaterWrite(other.stamps(), one.stamps());
  }

  private static boolean hasLaterWrite(PointWriteTimestamps one, PointWriteTimestamps other) {
    return one.existence().isAfter(other.existence())
        || one.ofPayload().isAfter(other.ofPayload())
        || one.keys().keySet().stream().anyMatch(key -> one.ofKey(key).isAfter(other.ofKey(key)))
        || one.vectors().keySet().stream()
            .anyMatch(name -> one.ofVector(name).isAfter(other.ofVector(name)));
  }

  /** Merges two versions as their replicas will. */
  private static Version merge(Version one, Version other) {
    var stamps = one.stamps().joined(other.stamps());
    var later = later(one, other);
    if (isBare(one.items()) || isBare(other.items())) {
      return new Version(stamps, bare(later.items()));
    }
    var merged = PointConflictResolver.joined(state(one), state(other), stamps);
    return new Version(
        stamps,
        later.items().stream()
            .map(item ->
                item.withContent(
                    item.payload() == null ? null : merged.payload(),
                    item.vectors() == null ? null : merged.vectors()))
            .toList());
  }

  private static ReplicatedPoint state(Version version) {
    var item = version.items().getFirst();
    return new ReplicatedPoint(item.id(), version.stamps(), payload(item), vectors(item));
  }

  /** Returns each point's version in each response, in the order in which points first appear. */
  private static Map<PointId, List<List<ScoredPoint>>> versionsById(
      List<List<ScoredPoint>> responses) {
    var byId = new LinkedHashMap<PointId, List<List<ScoredPoint>>>();
    for (int i = 0; i < responses.size(); i++) {
      for (var item : responses.get(i)) {
        byId.computeIfAbsent(
                item.id(),
                _ ->
                    Stream.<List<ScoredPoint>>generate(ArrayList::new)
                        .limit(responses.size())
                        .toList())
            .get(i)
            .add(item);
      }
    }
    return byId;
  }

  /**
   * Makes versions comparable. If a replica omitted the payload and vectors because of the response
   * byte limit, removes them from all versions. They are compared later, when they are loaded.
   */
  private static List<List<ScoredPoint>> stripUnloaded(List<List<ScoredPoint>> versions) {
    return versions.stream().anyMatch(ReadConsistencyResolver::isBare)
        ? versions.stream().map(ReadConsistencyResolver::bare).toList()
        : versions;
  }

  private static boolean isBare(List<ScoredPoint> version) {
    return version.stream().anyMatch(item -> item.payload() == null && item.vectors() == null);
  }

  private static List<ScoredPoint> bare(List<ScoredPoint> version) {
    return version.stream().map(ScoredPoint::bare).toList();
  }

  private static boolean same(List<ScoredPoint> one, List<ScoredPoint> other) {
    return one.size() == other.size()
        && IntStream.range(0, one.size()).allMatch(i -> same(one.get(i), other.get(i)));
  }

  private static boolean same(ScoredPoint one, ScoredPoint other) {
    return one.score() == other.score()
        && Objects.equals(one.orderValue(), other.orderValue())
        && (payload(one).equals(payload(other))
            || ContentHash.payload(payload(one)) == ContentHash.payload(payload(other)))
        && vectors(one).equals(vectors(other));
  }

  private static Payload payload(ScoredPoint item) {
    return Objects.requireNonNullElse(item.payload(), Payload.EMPTY);
  }

  private static Map<String, VectorValue> vectors(ScoredPoint item) {
    return Objects.requireNonNullElse(item.vectors(), Map.of());
  }
}
