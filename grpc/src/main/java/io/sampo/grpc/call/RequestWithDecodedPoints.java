package io.sampo.grpc.call;

import com.google.protobuf.Message;
import io.sampo.storage.model.Point;
import java.util.List;

/**
 * A request whose points were decoded straight into the storage model, bypassing the generated
 * protobuf classes.
 */
public interface RequestWithDecodedPoints {
  /** Returns the protobuf request without its points, which were decoded separately. */
  Message rest();

  List<Point> decoded();
}
