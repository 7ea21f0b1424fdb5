/** Clients for replicas on other peers. Independent of the server side of the peer protocol. */
@NullMarked
package io.sampo.cluster.data.remote.client;

import org.jspecify.annotations.NullMarked;
