package io.sampo.cluster.data.routing.replica;

import io.sampo.storage.model.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * The terms of a forwarded write. The receiver must start it by the deadline or drop it, because
 * the sender then retries elsewhere or reports a failure.
 *
 * @param giver the forwarding peer, whose clock defines the deadline
 * @param endMillis the deadline in epoch milliseconds
 * @param epoch the shard's epoch on the sender, which has chosen the receiver as the leader. Every
 *     supported release sends it.
 * @param previous the leader of an earlier attempt that may have started, or {@code null}
 */
public record Handover(
    PeerId giver, long endMillis, @Nullable Long epoch, @Nullable PeerId previous) {}
