/**
 * The client, server and wire format of requests for replicas on other peers. This package must not
 * depend on how requests are routed to shards.
 */
@NullMarked
package io.sampo.cluster.remote;

import org.jspecify.annotations.NullMarked;
