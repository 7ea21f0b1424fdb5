/**
 * Streams a local replica's points to other shards. Must not depend on the catalog or peer
 * protocol.
 */
@NullMarked
package io.sampo.transfer.points;

import org.jspecify.annotations.NullMarked;
