/**
 * Query planning and result merging, free of IO and of any knowledge of shard locations. Start with
 * {@link QueryPlan}.
 */
@NullMarked
package io.sampo.cluster.data.query;

import org.jspecify.annotations.NullMarked;
