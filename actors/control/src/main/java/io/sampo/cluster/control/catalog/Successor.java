package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.PeerId;
import java.util.UUID;

/**
 * The registry entry of a peer that replaces another.
 *
 * @param member its Raft member id
 * @param token the idempotency key of its join request
 */
public record Successor(PeerId peer, long member, String uri, String version, UUID token) {}
