/**
 * Small interfaces for the services that a replica needs from outside its actor. Must not know
 * their implementations.
 */
@NullMarked
package io.sampo.shard.port;

import org.jspecify.annotations.NullMarked;
