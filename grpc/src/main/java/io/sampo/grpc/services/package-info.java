/**
 * The gRPC service handlers. Each validates and maps a request, calls the cluster API and maps the
 * result. Must not depend on HTTP. Start with {@link PointsService}.
 */
@NullMarked
package io.sampo.grpc.services;

import org.jspecify.annotations.NullMarked;
