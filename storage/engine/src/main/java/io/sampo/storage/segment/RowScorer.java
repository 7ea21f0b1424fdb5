package io.sampo.storage.segment;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.field.VectorField;

/** Scores single rows of one segment against one query vector. Not thread-safe. */
public interface RowScorer {
  /**
   * Returns the internal score (higher is better) of a row that has the vector. Sparse vectors
   * without a common dimension score 0.
   */
  float score(int row);

  /**
   * Creates a scorer for the vector field at index {@code slot} of the segment.
   *
   * @param value the validated query, already IDF-weighted if the field requires it
   */
  static RowScorer of(SegmentView view, int slot, VectorField field, VectorValue value) {
    return view.segment().vectors(slot).scorer(field.toQuery(value));
  }
}
