/** Streams a local replica's points to other shards. Must not know the catalog or peer protocol. */
@NullMarked
package io.sampo.transfer.points;

import org.jspecify.annotations.NullMarked;
