/** Query planning and result merging, free of IO and of any knowledge of shard locations. */
@NullMarked
package io.sampo.cluster.data.query;

import org.jspecify.annotations.NullMarked;
