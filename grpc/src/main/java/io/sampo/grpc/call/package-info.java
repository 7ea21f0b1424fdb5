/**
 * The service-independent gRPC transport: routing, framing, compression, limits, deadlines. Start
 * with {@link GrpcRouter}.
 */
@NullMarked
package io.sampo.grpc.call;

import org.jspecify.annotations.NullMarked;
