package io.sampo.grpc.transport;

import org.apache.pekko.http.javadsl.model.AttributeKey;

/** Tells a handler whether its client has cancelled the call or closed the connection. */
public interface Cancellation {
  /** The attribute that the transport adds to each request. */
  AttributeKey<Cancellation> KEY = AttributeKey.create("cancellation", Cancellation.class);

  boolean isCancelled();
}
