/**
 * The API through which REST and gRPC read and update points, with its requests, results and
 * options. It knows neither protocol, nor shards. Start with {@link PointsApi}.
 */
@NullMarked
package io.sampo.cluster.api.points;

import org.jspecify.annotations.NullMarked;
