/**
 * Starts the gRPC server and registers its services, whose messages are generated from {@code
 * src/main/proto}. Must not know how requests are executed. Start with {@link GrpcServer}.
 */
@NullMarked
package io.sampo.grpc;

import org.jspecify.annotations.NullMarked;
