package io.sampo.cluster.query;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What inner stages have found, with what each of them gave it. */
public final class Candidates {
  private Candidates() {}

  /** A point, as the first list has it, and its score in each list; NaN where it is not. */
  public record Scored(ScoredPoint hit, float[] scores) {}

  /** Every point once. */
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
