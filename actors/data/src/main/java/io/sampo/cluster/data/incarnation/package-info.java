/** Starts new incarnations of shards, for restores and promotions of stale replicas. */
@NullMarked
package io.sampo.cluster.data.incarnation;

import org.jspecify.annotations.NullMarked;
