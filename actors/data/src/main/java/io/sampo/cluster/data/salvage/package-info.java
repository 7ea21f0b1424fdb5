/**
 * Keeps the files of replaced replicas until their successors are verified, and rebuilds a shard
 * whose last in-sync replica is damaged. It leaves the formats of files to {@code storage.salvage}.
 * Start with {@link io.sampo.cluster.data.salvage.Salvage}.
 */
@NullMarked
package io.sampo.cluster.data.salvage;

import org.jspecify.annotations.NullMarked;
