/**
 * Shares a server's places for requests among collections, clients and tenants. It knows neither
 * protocol, nor what a request does. Start with {@link RequestPlaces}.
 */
@NullMarked
package io.sampo.cluster.api.places;

import org.jspecify.annotations.NullMarked;
