/** The service-independent gRPC transport: routing, framing, compression, limits, deadlines. */
@NullMarked
package io.sampo.grpc.call;

import org.jspecify.annotations.NullMarked;
