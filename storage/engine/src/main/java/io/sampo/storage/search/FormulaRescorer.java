package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.formula.Formula;
import io.sampo.storage.formula.FormulaVariableProvider;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Rescores candidate points with a score-boosting formula. Not thread-safe. */
final class FormulaRescorer {
  private final ShardReadRequest.EvaluateFormula request;
  private final Formula formula;
  private final UsageCounter tally;

  FormulaRescorer(ShardReadRequest.EvaluateFormula request, UsageCounter tally) {
    this.request = request;
    this.tally = tally;
    formula = Formula.of(request.formula(), request.defaults());
  }

  /** Returns the top-scoring candidates, skipping those that the shard does not have. */
  List<ScoredPoint> of(List<SegmentView> views, Deadline deadline) {
    deadline.memory().grow(request.candidates().size() * ResultHeapSizeEstimator.RANKED_HIT_BYTES);
    var rows = new Row[views.size()];
    var points = new ArrayList<ScoredPoint>();
    var threshold = request.scoreThreshold();
    for (var candidate : request.candidates()) {
      deadline.check();
      for (int i = views.size() - 1; i >= 0; i--) {
        var view = views.get(i);
        int row = view.find(candidate.id());
        if (row >= 0) {
          var point = rows[i] == null ? new Row(view, deadline) : rows[i];
          rows[i] = point;
          float score = formula.score(point.at(row, candidate.scores()));
          if (threshold == null || score >= threshold) {
            long version = view.version(row);
            points.add(new ScoredPoint(candidate.id(), version, score, null, null, null, null));
          }
          break;
        }
      }
    }
    points.sort(ScoredPoint.bestFirst(true));
    return points.size() <= request.limit()
        ? points
        : List.copyOf(points.subList(0, request.limit()));
  }

  /** The current row of one segment. Its payload is read lazily, at most once. */
  private final class Row implements FormulaVariableProvider {
    private final SegmentView view;
    private final IntPredicate[] conditions;
    private final Map<JsonPath, FieldSchema> indexes;
    private int row;
    private float[] scores = {};
    private @Nullable Payload payload;

    Row(SegmentView view, Deadline deadline) {
      this.view = view;
      indexes = view.indexes().schemas();
      conditions =
          FilterPlan.ofEach(formula.conditions(), view, deadline).stream()
              .map(plan -> plan.newTest(_ -> read()))
              .toArray(IntPredicate[]::new);
    }

    Row at(int row, float[] scores) {
      this.row = row;
      this.scores = scores;
      payload = null;
      return this;
    }

    private Payload read() {
      var known = payload;
      if (known == null) {
        known = view.payload(row, tally);
        payload = known;
      }
      return known;
    }

    @Override
    public float score(int stage) {
      return stage < scores.length ? scores[stage] : Float.NaN;
    }

    @Override
    public byte[] payload() {
      return read().cbor();
    }

    @Override
    public @Nullable FieldType indexType(JsonPath path) {
      var index = indexes.get(path);
      return index == null ? null : index.type();
    }

    @Override
    public boolean holds(int condition) {
      return conditions[condition].test(row);
    }
  }
}
