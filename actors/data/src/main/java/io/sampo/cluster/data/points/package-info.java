/**
 * The entries to a collection's points that check no admission: the points API, and the writer of
 * restores. It knows neither REST nor gRPC. Start with {@link RoutingPointsApi}.
 */
@NullMarked
package io.sampo.cluster.data.points;

import org.jspecify.annotations.NullMarked;
