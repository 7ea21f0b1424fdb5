/**
 * What reads and writes share: whether this peer may serve, what they can ask of another peer's
 * replica, and how such a request fails. It does not choose replicas, and does not know the wire
 * format. Start with {@link RemoteShardClient}.
 */
@NullMarked
package io.sampo.cluster.data.routing.replica;

import org.jspecify.annotations.NullMarked;
