/**
 * Pekko's HTTP/2 stages with the limits and the flow control that they lack (decision 0040). It
 * knows nothing of methods and messages. Start with {@link Http2Transport}.
 */
@NullMarked
package io.sampo.grpc.transport;

import org.jspecify.annotations.NullMarked;
