package io.sampo.storage.shard;

import io.sampo.storage.model.CollectionInfo.Status;

/**
 * The statistics of a shard that need no scan of its rows.
 *
 * @param bytes estimated size of live vectors and payloads
 */
public record ShardStatusAndSize(Status status, long points, long bytes) {}
