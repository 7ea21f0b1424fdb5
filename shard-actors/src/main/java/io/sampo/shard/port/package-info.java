/** Interfaces for the services that a replica's actor needs. Must not know implementations. */
@NullMarked
package io.sampo.shard.port;

import org.jspecify.annotations.NullMarked;
