/**
 * The distributed read path: scatters a read to the shards and merges their results. It knows
 * neither admission nor replicas. Start with {@link ReadExecutor}.
 */
@NullMarked
package io.sampo.cluster.data.read;

import org.jspecify.annotations.NullMarked;
