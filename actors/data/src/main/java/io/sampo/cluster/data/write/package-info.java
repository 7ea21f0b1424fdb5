/**
 * The distributed write path: splits an update by shard and collects the results. It knows neither
 * admission nor replication. Start with {@link UpdateExecutor}.
 */
@NullMarked
package io.sampo.cluster.data.write;

import org.jspecify.annotations.NullMarked;
