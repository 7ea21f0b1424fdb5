/** Handles the requests of other peers for local replicas. Must not know REST or gRPC. */
@NullMarked
package io.sampo.cluster.data.remote.server;

import org.jspecify.annotations.NullMarked;
