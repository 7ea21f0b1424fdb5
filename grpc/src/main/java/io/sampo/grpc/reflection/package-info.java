/**
 * The gRPC server reflection service. Must not depend on the service implementations. Start with
 * {@link ReflectionService}.
 */
@NullMarked
package io.sampo.grpc.reflection;

import org.jspecify.annotations.NullMarked;
