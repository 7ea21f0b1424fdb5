/**
 * Takes one shard's part of a write to the replica that leads it, and retries. It knows nothing of
 * how reads choose replicas. Start with {@link LeaderWriteRouter}.
 */
@NullMarked
package io.sampo.cluster.data.routing.write;

import org.jspecify.annotations.NullMarked;
