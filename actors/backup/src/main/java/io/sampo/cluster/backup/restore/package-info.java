/** Validates Sampo's and Qdrant's snapshots and restores their shards. */
@NullMarked
package io.sampo.cluster.backup.restore;

import org.jspecify.annotations.NullMarked;
