package io.sampo.cluster.data.collection.routing;

import io.sampo.storage.model.PeerId;

/**
 * The deadline by which a forwarded write must start. After it, the sender retries on another peer,
 * so a stalled receiver must drop the write rather than apply it after newer acknowledged writes.
 *
 * @param giver the forwarding peer, whose clock defines the deadline
 * @param endMillis the deadline in epoch milliseconds
 */
public record ForwardingDeadline(PeerId giver, long endMillis) {}
