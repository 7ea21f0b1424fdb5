package io.sampo.cluster.data.read;

import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;

/** The payload fields and vectors to return with each point. */
record PayloadAndVectorSelector(PayloadSelector payload, VectorSelector vectors) {
  static final PayloadAndVectorSelector NONE =
      new PayloadAndVectorSelector(PayloadSelector.NONE, VectorSelector.NONE);

  /** Returns true if the hit lacks a payload or vectors that the client requested. */
  boolean isMissingIn(ScoredPoint hit) {
    return (hit.payload() == null && !(payload instanceof PayloadSelector.None))
        || (hit.vectors() == null && !(vectors instanceof VectorSelector.None));
  }
}
