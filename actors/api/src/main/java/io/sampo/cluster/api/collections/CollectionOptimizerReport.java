package io.sampo.cluster.api.collections;

import io.sampo.storage.shard.OptimizerReport;
import java.util.SortedMap;

/**
 * The optimizer activity of a collection's local replicas.
 *
 * @param collection the collection name, with aliases resolved
 * @param shards the report of each shard, by shard id
 */
public record CollectionOptimizerReport(
    String collection, SortedMap<Integer, OptimizerReport> shards) {}
