package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.sparse.Postings;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.SparseFieldStorage;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.SparseVectorRows;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Implements the IDF modifier: multiplies each query weight by the inverse document frequency of
 * its dimension, counted over all current segments of the shard.
 */
final class IdfWeighting {
  private final int[] indices;

  /** The document frequency of each query dimension. */
  private final int[] frequencies;

  /** Number of points with a non-empty sparse vector. */
  private long points;

  /** Returns true if the shard of these segments has the modifier for the field. */
  static boolean appliesTo(List<SegmentView> views, VectorField field) {
    return !views.isEmpty() && views.getFirst().indexing().hasIdf(field);
  }

  private IdfWeighting(int[] indices) {
    this.indices = indices;
    frequencies = new int[indices.length];
  }

  /** Applies IDF to the query's weights, counting the points in {@code corpus}, or all if null. */
  static VectorValue.Sparse weigh(
      List<SegmentView> views,
      VectorField field,
      VectorValue.Sparse query,
      @Nullable Filter corpus,
      Deadline deadline) {
    var counted = new IdfWeighting(query.indices());
    for (var view : views) {
      int slot = view.slot(field);
      if (slot >= 0 && view.segment().vectors(slot) instanceof SparseFieldStorage sparse) {
        if (corpus == null || corpus.equals(Filter.ALL)) {
          counted.addAll(view, sparse, deadline);
        } else {
          counted.add(view, slot, sparse, corpus, deadline);
        }
      }
    }
    return new VectorValue.Sparse(query.indices(), counted.multiplied(query.values()));
  }

  private void addAll(SegmentView view, SparseFieldStorage sparse, Deadline deadline) {
    var index = sparse.upTo(view.bound(), indices, deadline);
    var deleted = sparse.ended();
    points += index.rows() - deleted.countRows(view, deadline);
    for (int i = 0; i < indices.length; i++) {
      deadline.check();
      var postings = index.find(indices[i]);
      frequencies[i] +=
          postings.seek(view.bound()) - deleted.countPostings(view, indices[i], postings, deadline);
    }
  }

  private void add(
      SegmentView view, int slot, SparseFieldStorage sparse, Filter corpus, Deadline deadline) {
    var rows = new RoaringBitmap();
    try (UsageCounter tally = view.segment().place().usage().tally()) {
      new FilterMatchingRows(view, FilterPlan.of(corpus, view, deadline), tally)
          .forEach(
              deadline,
              row -> {
                sparse.verifier().verify(row);
                if (view.segment().rows().hasVector(row, slot)
                    && SparseVectorRows.size(sparse.memory(row)) > 0) {
                  rows.add(row);
                }
              });
    }
    points += rows.getCardinality();
    var index = sparse.upTo(view.bound(), indices, deadline);
    for (int i = 0; i < indices.length; i++) {
      frequencies[i] += count(index.find(indices[i]), view.bound(), rows);
    }
  }

  private static int count(Postings postings, int bound, RoaringBitmap rows) {
    int count = 0;
    int end = postings.seek(bound);
    for (int at = 0; at < end; at++) {
      if (rows.contains(postings.row(at))) {
        count++;
      }
    }
    return count;
  }

  private float[] multiplied(float[] weights) {
    var multiplied = new float[weights.length];
    for (int i = 0; i < weights.length; i++) {
      multiplied[i] = weights[i] * of(points, frequencies[i]);
    }
    return multiplied;
  }

  /**
   * Returns the IDF of one dimension.
   *
   * @param frequency the document frequency; capped at {@code points}, as concurrent deletes can
   *     make it larger
   */
  static float of(long points, long frequency) {
    double counted = Math.min(frequency, points);
    return (float) Math.log((points - counted + 0.5) / (counted + 0.5) + 1);
  }
}
