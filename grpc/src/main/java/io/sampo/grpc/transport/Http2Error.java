package io.sampo.grpc.transport;

import org.apache.pekko.http.impl.engine.http2.Http2Compliance.Http2ProtocolException;
import org.apache.pekko.http.impl.engine.http2.Http2Protocol;

/** The error codes of RFC 9113 that the guards send. */
enum Http2Error {
  NO_ERROR(0),
  PROTOCOL_ERROR(1),
  FLOW_CONTROL_ERROR(3),
  FRAME_SIZE_ERROR(6),
  REFUSED_STREAM(7),
  ENHANCE_YOUR_CALM(11);

  private final int id;

  Http2Error(int id) {
    this.id = id;
  }

  Http2Protocol.ErrorCode code() {
    return Http2Protocol.ErrorCode$.MODULE$.byId(id);
  }

  /** Returns an exception that closes the connection with this code. */
  Http2ProtocolException toException(String message) {
    return new Http2ProtocolException(code(), message);
  }
}
