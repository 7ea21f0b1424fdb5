/**
 * What the catalog stores about following another cluster, as plain records. It knows neither the
 * catalog's keys nor the other cluster's address. Start with {@link StandbyLink}.
 */
@NullMarked
package io.sampo.cluster.control.catalog.model;

import org.jspecify.annotations.NullMarked;
