/**
 * Interfaces for the services that a replica's actor needs. Must not depend on implementations.
 * Start with {@link Replicator}.
 */
@NullMarked
package io.sampo.shard.port;

import org.jspecify.annotations.NullMarked;
