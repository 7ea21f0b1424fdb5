/**
 * The parts of shard transfers that need the catalog: point-in-time copies of the source's files,
 * and point migration for resharding. It must not know the peer protocol. Start with {@link
 * ReplicaFileSnapshotStore}.
 */
@NullMarked
package io.sampo.cluster.data.transfer;

import org.jspecify.annotations.NullMarked;
