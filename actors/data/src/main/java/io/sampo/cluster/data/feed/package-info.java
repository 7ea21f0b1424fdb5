/**
 * Reads a collection's operations from the WALs of all peers, and turns them into the change
 * stream. Must not write points, and knows neither the wire format nor where archives are stored.
 * Start with {@link OperationFeed}.
 *
 * <p>{@code docs/contributing/glossary.md} defines log, head, cursor, round and gap. {@link
 * ClusterFeed} adds the terms of a round, and {@link StreamCursor} those of the change stream.
 */
@NullMarked
package io.sampo.cluster.data.feed;

import org.jspecify.annotations.NullMarked;
