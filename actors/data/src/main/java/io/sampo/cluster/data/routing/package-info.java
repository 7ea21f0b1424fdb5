/**
 * Routes a request to a shard and selects the replicas that serve it. Its packages {@code read} and
 * {@code write} carry the request out, and share {@code replica} and {@code key}. It does not split
 * requests or merge the results of shards' reads. Start with {@link ShardRouter}.
 */
@NullMarked
package io.sampo.cluster.data.routing;

import org.jspecify.annotations.NullMarked;
