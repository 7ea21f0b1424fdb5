/**
 * The single writer of the catalog, with its clients and the supervisors of collections. It never
 * touches point data. Start with {@link Coordinator}.
 */
@NullMarked
package io.sampo.cluster.control.coordinator;

import org.jspecify.annotations.NullMarked;
