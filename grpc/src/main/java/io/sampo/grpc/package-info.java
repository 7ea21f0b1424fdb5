/** Starts the gRPC server and registers its services. Must not know how requests are executed. */
@NullMarked
package io.sampo.grpc;

import org.jspecify.annotations.NullMarked;
