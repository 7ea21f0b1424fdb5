/** Clients for replicas on other peers. Must not know how a peer handles their requests. */
@NullMarked
package io.sampo.cluster.data.remote.client;

import org.jspecify.annotations.NullMarked;
