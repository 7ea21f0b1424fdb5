/**
 * Maps errors to gRPC status codes and trailers. Must not depend on the messages of specific
 * services.
 */
@NullMarked
package io.sampo.grpc.error;

import org.jspecify.annotations.NullMarked;
