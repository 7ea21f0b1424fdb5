/**
 * The gRPC server reflection service. Must not depend on the implementations of the services that
 * it describes.
 */
@NullMarked
package io.sampo.grpc.reflection;

import org.jspecify.annotations.NullMarked;
