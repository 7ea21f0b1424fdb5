package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Deduplicates the hits of several prefetches, and records each point's score in every prefetch.
 */
public final class MergedPrefetchHits {
  private MergedPrefetchHits() {}

  /**
   * A candidate point with one score per prefetch. A score is NaN if that prefetch did not return
   * the point. {@code hit} is the point's first occurrence.
   */
  public record Scored(ScoredPoint hit, float[] scores) {}

  /** Returns the candidates in order of first appearance. */
  public static Collection<Scored> of(List<List<ScoredPoint>> lists, Deadline deadline) {
    var points = new LinkedHashMap<PointAddress, Scored>();
    for (int list = 0; list < lists.size(); list++) {
      deadline.check();
      for (var hit : lists.get(list)) {
        var address = PointAddress.of(hit);
        var known = points.get(address);
        if (known == null) {
          deadline.memory().grow((long) lists.size() * Float.BYTES);
          known = new Scored(hit, new float[lists.size()]);
          Arrays.fill(known.scores(), Float.NaN);
          points.put(address, known);
        }
        if (Float.isNaN(known.scores()[list])) {
          known.scores()[list] = hit.score();
        }
      }
    }
    return points.values();
  }
}
