package io.sampo.cluster.collection.read;

import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;

/** The payload fields and vectors to return with each point. */
record Selection(PayloadSelector payload, VectorSelector vectors) {
  static final Selection NONE = new Selection(PayloadSelector.NONE, VectorSelector.NONE);

  /** Returns true if the hit's selected payload or vectors are not loaded yet. */
  boolean isMissingIn(ScoredPoint hit) {
    return (hit.payload() == null && !(payload instanceof PayloadSelector.None))
        || (hit.vectors() == null && !(vectors instanceof VectorSelector.None));
  }
}
