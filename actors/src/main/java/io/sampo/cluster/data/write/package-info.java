/** The distributed write path: splits an update by shard and collects the results. */
@NullMarked
package io.sampo.cluster.data.write;

import org.jspecify.annotations.NullMarked;
