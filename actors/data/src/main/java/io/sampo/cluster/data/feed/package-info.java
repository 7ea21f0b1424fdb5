/**
 * Reads a collection's operations from the WALs of all peers, and turns them into the change
 * stream. Must not write points, and knows neither the wire format nor where archives are stored.
 * Start with {@link OperationFeed}.
 */
@NullMarked
package io.sampo.cluster.data.feed;

import org.jspecify.annotations.NullMarked;
