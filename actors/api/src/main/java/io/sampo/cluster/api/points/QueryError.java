package io.sampo.cluster.api.points;

import io.sampo.storage.model.PointId;
import org.jspecify.annotations.Nullable;

/** The error of one query of a batch; {@code point} is set with {@link Code#POINT_NOT_FOUND}. */
public record QueryError(Code code, String message, @Nullable PointId point) {
  public enum Code {
    POINT_NOT_FOUND,
    NOT_FOUND,
    BAD_REQUEST
  }
}
