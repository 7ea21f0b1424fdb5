/**
 * Pure functions that map points to shards and shards to peers, without actors or files. Start with
 * {@link HashRing}.
 */
@NullMarked
package io.sampo.cluster.control.ring;

import org.jspecify.annotations.NullMarked;
