/**
 * Clients for replicas on other peers. Independent of the server side of the peer protocol. Start
 * with {@link PeerShardRequestClient}.
 */
@NullMarked
package io.sampo.cluster.data.remote.client;

import org.jspecify.annotations.NullMarked;
