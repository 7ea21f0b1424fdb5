/**
 * Replication of a shard: how a write reaches all replicas, which replicas are used, and how a
 * failed one is deactivated and caught up. Must not depend on the client API.
 */
@NullMarked
package io.sampo.shard.replication;

import org.jspecify.annotations.NullMarked;
