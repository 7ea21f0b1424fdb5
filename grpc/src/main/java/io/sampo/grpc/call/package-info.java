/**
 * The gRPC transport: routing, framing, compression, limits and deadlines. Must not depend on
 * specific services.
 */
@NullMarked
package io.sampo.grpc.call;

import org.jspecify.annotations.NullMarked;
