/** The cluster overview, recent events and request history. Must not change the cluster. */
@NullMarked
package io.sampo.cluster.operations.overview;

import org.jspecify.annotations.NullMarked;
