/**
 * Streams the points of a local replica to other shards. Must not depend on the catalog or the peer
 * protocol.
 */
@NullMarked
package io.sampo.transfer.points;

import org.jspecify.annotations.NullMarked;
