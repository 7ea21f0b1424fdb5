package io.sampo.cluster.api.requests;

import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Derives advice from the steps of a profile. */
final class ProfileAdvisor {
  /** A scan of fewer rows takes about as long as a few graph searches. */
  private static final long MIN_SCANNED_ROWS = 20_000;

  /** Shorter waits occur on an idle node too. */
  private static final long MIN_QUEUE_NANOS = 10_000_000;

  private record Rule(Profile.Advice advice, BiPredicate<Profile.Step, Profile.Step> applies) {
    Rule(String code, BiPredicate<Profile.Step, Profile.Step> applies, String message) {
      this(new Profile.Advice(code, message), applies);
    }
  }

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "no_graph",
              (_, step) ->
                  step.details().get(ProfileDetail.HAS_GRAPH) instanceof Boolean hasGraph
                      && !hasGraph
                      && step.number(ProfileDetail.ESTIMATED_ROWS) >= MIN_SCANNED_ROWS,
              "A large segment has no graph and was scanned. Wait until the collection is green,"
                  + " and check `indexing_threshold` and `hnsw_config.m`."),
          new Rule(
              "graph_fallback",
              (_, step) ->
                  step.details().containsKey(ProfileDetail.FALLBACK)
                      && step.details().containsKey(ProfileDetail.FILTER),
              "Too few points near the query match the filter, so a scan followed the graph search."
                  + " Index all fields of the filter, and set `is_tenant` on one that partitions"
                  + " the points."),
          new Rule(
              "cold_segment",
              (_, step) -> step.details().containsKey(ProfileDetail.COLD),
              "A segment's vectors or graph are not in the page cache, so the search read from disk."
                  + " If this persists and is too slow, add RAM, or lower `hnsw_ef`."),
          new Rule(
              "closed_replica",
              (_, step) -> step.name().equals("open_replica"),
              "An idle replica had to be opened first. Raise `storage.residency.idle_sec` if this"
                  + " happens often."),
          new Rule(
              "queueing",
              (root, step) ->
                  step.number(ProfileDetail.QUEUE_NANOS)
                      >= Math.max(MIN_QUEUE_NANOS, root.durationNanos() / 2),
              "Most of the time was spent waiting for a read thread. Send fewer queries at once,"
                  + " or add cores or replicas."));

  private ProfileAdvisor() {}

  /** Returns the profile with the advice that its steps give rise to. */
  static Profile advise(Profile profile) {
    var root = profile.root();
    var steps = root.all();
    var advice = new ArrayList<>(profile.advice());
    for (var rule : RULES) {
      if (steps.stream().anyMatch(step -> rule.applies().test(root, step))) {
        advice.add(rule.advice());
      }
    }
    return new Profile(root, advice, profile.truncated());
  }
}
