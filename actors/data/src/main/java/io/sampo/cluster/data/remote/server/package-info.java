/**
 * Serves the requests of other peers for local replicas. Independent of REST and gRPC. Start with
 * {@link ShardServer}.
 */
@NullMarked
package io.sampo.cluster.data.remote.server;

import org.jspecify.annotations.NullMarked;
