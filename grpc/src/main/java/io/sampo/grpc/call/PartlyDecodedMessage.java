package io.sampo.grpc.call;

import com.google.protobuf.Message;
import io.sampo.storage.model.Point;
import java.util.List;

/** A request whose points were decoded directly, without generated messages. */
public interface PartlyDecodedMessage {
  /** Returns the request without the decoded points. */
  Message rest();

  List<Point> decoded();
}
