package io.sampo.truth;

import io.sampo.harness.Waits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** Loads a data set over one protocol and compares the query results with the ground truth. */
final class GroundTruthCheck {
  private static final List<Integer> TASKS = List.of(0, 1);
  private static final int SAMPLE = 1000;
  private static final int SAMPLE_BATCH = 100;

  private final DataSet data;
  private final List<GroundTruthQuery> requests;
  private final int batch;

  /**
   * @param batch points per request
   */
  GroundTruthCheck(DataSet data, List<GroundTruthQuery> requests, int batch) {
    this.data = data;
    this.requests = requests;
    this.batch = batch;
  }

  /** Results for one query group: query count, largest score error and mismatches. */
  record Line(String group, int asked, double worst, List<String> wrong) {}

  /** Creates and fills the collections. */
  void load(ProtocolClient door) {
    for (var place : DataSetCollection.values()) {
      door.create(place, data.vectors().columns());
    }
    Waits.inParallel(
        TASKS,
        task -> {
          for (var from = task * batch; from < data.size(); from += TASKS.size() * batch) {
            for (var place : DataSetCollection.values()) {
              door.store(place, data, from, Math.min(from + batch, data.size()));
            }
          }
        });
  }

  /** Runs all queries and returns one result per query group. */
  List<Line> ask(ProtocolClient door) {
    var lines = new TreeMap<String, Line>();
    Waits.inParallel(
        TASKS,
        task -> {
          for (int i = task; i < requests.size(); i += TASKS.size()) {
            var line = ask(door, requests.get(i));
            synchronized (lines) {
              lines.merge(line.group(), line, GroundTruthCheck::together);
            }
          }
        });
    var all = new ArrayList<>(lines.values());
    all.add(counts(door));
    all.add(sample(door));
    return all;
  }

  private static Line together(Line one, Line other) {
    var wrong = new ArrayList<>(one.wrong);
    wrong.addAll(other.wrong);
    return new Line(one.group, one.asked + other.asked, Math.max(one.worst, other.worst), wrong);
  }

  private Line ask(ProtocolClient door, GroundTruthQuery request) {
    var hits = door.search(request);
    var wrong = new ArrayList<String>();
    var worst = 0.0;
    if (hits.size() != request.scores().length) {
      wrong.add("%d hits, not %d".formatted(hits.size(), request.scores().length));
    }
    var seen = new HashSet<Integer>();
    for (var rank = 0; rank < Math.min(hits.size(), request.scores().length); rank++) {
      var hit = hits.get(rank);
      // The hit must really have this score; tied points may come in any order.
      var own = request.metric().score(request.vector(), data.vectors().row(hit.id()));
      var off =
          Math.max(
              Math.abs(hit.score() - request.scores()[rank]),
              Math.abs(own - request.scores()[rank]));
      worst = Math.max(worst, off);
      if (off > request.metric().tolerance()) {
        wrong.add("rank %d: %s, score is %.7f".formatted(rank, hit, request.scores()[rank]));
      }
      if (!seen.add(hit.id())) {
        wrong.add("point %d came twice".formatted(hit.id()));
      }
      if (request.filter().isPresent()
          && !Filters.matches(request.filter().get(), data.payload(hit.id()))) {
        wrong.add("point %d does not match the filter".formatted(hit.id()));
      }
    }
    return new Line(request.group(), 1, worst, wrong);
  }

  private Line counts(ProtocolClient door) {
    var wrong = new ArrayList<String>();
    for (var place : DataSetCollection.values()) {
      compare("all points", data.size(), door.count(place.name(door), Optional.empty()), wrong);
    }
    var matching = new TreeMap<String, Long>();
    for (var id = 0; id < data.size(); id++) {
      var payload = data.payload(id);
      for (var named : data.filters().entrySet()) {
        matching.merge(
            named.getKey(), Filters.matches(named.getValue(), payload) ? 1L : 0L, Long::sum);
      }
    }
    var collection = DataSetCollection.COSINE.name(door);
    for (var named : matching.entrySet()) {
      var filter = Optional.ofNullable(data.filters().get(named.getKey()));
      compare(named.getKey(), named.getValue(), door.count(collection, filter), wrong);
    }
    return new Line("(counts)", matching.size() + DataSetCollection.values().length, 0, wrong);
  }

  private static void compare(String what, long expected, long found, List<String> wrong) {
    if (expected != found) {
      wrong.add("%s: %d counted, there are %d".formatted(what, found, expected));
    }
  }

  /** Checks that a fixed random sample of points is retrieved exactly as it was stored. */
  private Line sample(ProtocolClient door) {
    var ids = new Random(42).ints(0, data.size()).distinct();
    var picked = ids.limit(Math.min(SAMPLE, data.size() / 2)).boxed().toList();
    var wrong = new ArrayList<String>();
    for (var from = 0; from < picked.size(); from += SAMPLE_BATCH) {
      var asked = picked.subList(from, Math.min(from + SAMPLE_BATCH, picked.size()));
      var kept = door.retrieve(DataSetCollection.COSINE.name(door), asked);
      if (kept.size() != asked.size()) {
        wrong.add("%d of %d points".formatted(kept.size(), asked.size()));
      }
      for (var point : kept) {
        if (!point.payload().equals(GrpcProtocolClient.fromJson(data.payload(point.id())))) {
          wrong.add("payload of %d: %s".formatted(point.id(), point.payload()));
        }
        var likeness = Metric.COSINE.score(point.vector(), data.vectors().row(point.id()));
        if (Math.abs(1 - likeness) > Metric.COSINE.tolerance()) {
          wrong.add("vector of %d has likeness %f".formatted(point.id(), likeness));
        }
      }
    }
    return new Line("(points)", picked.size(), 0, wrong);
  }
}
