/** The distributed read path: scatters a read to the shards and merges their results. */
@NullMarked
package io.sampo.cluster.data.read;

import org.jspecify.annotations.NullMarked;
