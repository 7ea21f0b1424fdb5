/**
 * Pure functions that map points to shards and shards to peers. Independent of actors and files.
 */
@NullMarked
package io.sampo.cluster.control.placement;

import org.jspecify.annotations.NullMarked;
