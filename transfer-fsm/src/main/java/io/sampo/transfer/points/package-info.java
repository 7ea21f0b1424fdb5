/**
 * Streams a local replica's points to other shards. Must not depend on the catalog or peer
 * protocol. Start with {@link ReplicaPointStreamer}.
 */
@NullMarked
package io.sampo.transfer.points;

import org.jspecify.annotations.NullMarked;
