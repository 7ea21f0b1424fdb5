package io.sampo.cluster.data.query;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the distinct points of several prefetch results, with their score in each. */
public final class PrefetchCandidates {
  private PrefetchCandidates() {}

  /** A point's first hit and its score in each prefetch; NaN where a prefetch lacks it. */
  public record Scored(ScoredPoint hit, float[] scores) {}

  /** Returns the candidates by point id, in order of first appearance. */
  public static Map<PointId, Scored> of(List<List<ScoredPoint>> lists, Deadline deadline) {
    var points = new LinkedHashMap<PointId, Scored>();
    for (int list = 0; list < lists.size(); list++) {
      deadline.check();
      for (var hit : lists.get(list)) {
        var known = points.get(hit.id());
        if (known == null) {
          deadline.memory().grow((long) lists.size() * Float.BYTES);
          known = new Scored(hit, new float[lists.size()]);
          Arrays.fill(known.scores(), Float.NaN);
          points.put(hit.id(), known);
        }
        if (Float.isNaN(known.scores()[list])) {
          known.scores()[list] = hit.score();
        }
      }
    }
    return points;
  }
}
