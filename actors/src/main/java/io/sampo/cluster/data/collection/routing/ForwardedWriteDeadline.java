package io.sampo.cluster.data.collection.routing;

import io.sampo.storage.model.PeerId;

/**
 * The deadline by which the receiver must start a forwarded write. After the deadline, the sender
 * retries on another peer. A receiver that is late must drop the write, because it could overwrite
 * newer acknowledged writes.
 *
 * @param giver the forwarding peer, whose clock defines the deadline
 * @param endMillis the deadline in epoch milliseconds
 */
public record ForwardedWriteDeadline(PeerId giver, long endMillis) {}
