package io.sampo.cluster.data.read;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;

/** The rejection of a query whose input is a point that does not exist. */
final class PointNotFoundException extends RejectedException {
  private static final long serialVersionUID = 1L;

  private final transient PointId id;

  PointNotFoundException(PointId id) {
    super(Rejection.NotFound.point(id));
    this.id = id;
  }

  PointId id() {
    return id;
  }
}
