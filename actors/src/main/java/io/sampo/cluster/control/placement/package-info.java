/** Pure functions that map points to shards and shards to peers, without actors or files. */
@NullMarked
package io.sampo.cluster.control.placement;

import org.jspecify.annotations.NullMarked;
