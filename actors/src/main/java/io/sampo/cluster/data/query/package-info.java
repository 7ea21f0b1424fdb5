/**
 * Query planning and result merging. The code is free of IO and does not know where shards are or
 * how they are reached.
 */
@NullMarked
package io.sampo.cluster.data.query;

import org.jspecify.annotations.NullMarked;
