package io.sampo.lifetime;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The versions that existed during one request.
 *
 * @param points for each id, at least one version, which may be its absence
 */
record Window(List<List<Version>> points) {
  List<Version> of(int id) {
    return id >= 0 && id < points.size() ? points.get(id) : List.of(Version.absent(id));
  }

  /** Returns the versions of each point that existed and met a condition all the time. */
  Stream<List<Version>> always(Predicate<Version> condition) {
    var holds = condition.and(Version::exists);
    return points.stream().filter(versions -> versions.stream().allMatch(holds));
  }

  int countAlways(Predicate<Version> condition) {
    return (int) always(condition).count();
  }

  /** Returns the number of points that existed and met a condition at some time. */
  int countEver(Predicate<Version> condition) {
    var holds = condition.and(Version::exists);
    return (int) points.stream().filter(versions -> versions.stream().anyMatch(holds)).count();
  }
}
