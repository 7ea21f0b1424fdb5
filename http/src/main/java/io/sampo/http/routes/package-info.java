/**
 * The REST endpoints by path template. Each parses its request, calls a node API and selects a
 * response writer. Must not know HTTP framing or threads. Start with {@link PointRoutes}.
 */
@NullMarked
package io.sampo.http.routes;

import org.jspecify.annotations.NullMarked;
