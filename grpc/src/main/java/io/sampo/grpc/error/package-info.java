/**
 * Maps errors to gRPC status codes and trailers. Must not depend on service messages. Start with
 * {@link GrpcStatusMapper}.
 */
@NullMarked
package io.sampo.grpc.error;

import org.jspecify.annotations.NullMarked;
