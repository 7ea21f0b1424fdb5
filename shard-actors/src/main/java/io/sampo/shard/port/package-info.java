/** Interfaces for the services that a replica's actor needs. Must not depend on implementations. */
@NullMarked
package io.sampo.shard.port;

import org.jspecify.annotations.NullMarked;
