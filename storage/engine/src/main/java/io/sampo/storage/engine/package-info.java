/**
 * The storage engine of a shard: applies operations, flushes, merges segments, and exports and
 * imports files. Must not depend on replicas, peers or actors. Start with {@link SegmentedShard}.
 */
@NullMarked
package io.sampo.storage.engine;

import org.jspecify.annotations.NullMarked;
