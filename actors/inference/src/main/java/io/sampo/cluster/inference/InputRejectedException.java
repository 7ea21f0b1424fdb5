package io.sampo.cluster.inference;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/** A model server has rejected the content of a call, and may accept a part of it. */
final class InputRejectedException extends RejectedException {
  private static final long serialVersionUID = 1;

  InputRejectedException(String message) {
    super(new Rejection.Inference(message));
  }
}
