package io.sampo.cluster.data.query;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Shorthand factories for lists of search hits. */
final class Hits {
  private Hits() {}

  /** Returns hits with the given scores and ids counting from 1. */
  static List<ScoredPoint> scored(double... scores) {
    var hits = new ArrayList<ScoredPoint>();
    for (int i = 0; i < scores.length; i++) {
      hits.add(ScoredPoint.unscored(PointId.num(i + 1)).with((float) scores[i]));
    }
    return hits;
  }

  /** Returns unscored hits with the given ids. */
  static List<ScoredPoint> ids(long... ids) {
    var hits = new ArrayList<ScoredPoint>();
    for (long id : ids) {
      hits.add(ScoredPoint.unscored(PointId.num(id)));
    }
    return hits;
  }

  static List<Long> ids(List<ScoredPoint> hits) {
    return hits.stream().map(hit -> ((PointId.Num) hit.id()).value()).toList();
  }

  static Map<Long, Float> byId(List<ScoredPoint> hits) {
    var scores = new TreeMap<Long, Float>();
    hits.forEach(hit -> scores.put(((PointId.Num) hit.id()).value(), hit.score()));
    return scores;
  }
}
