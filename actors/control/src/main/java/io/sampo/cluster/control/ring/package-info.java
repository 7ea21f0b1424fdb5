/** Pure functions that map points to shards and shards to peers, without actors or files. */
@NullMarked
package io.sampo.cluster.control.ring;

import org.jspecify.annotations.NullMarked;
