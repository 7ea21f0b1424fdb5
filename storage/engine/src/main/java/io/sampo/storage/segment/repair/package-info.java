/**
 * Finds and rewrites the sparse vectors that releases 0.2.0 and 0.3.0 damaged in a segment. It does
 * not decide when a shard is checked. Start with {@link SparseDamageFinder}.
 */
@NullMarked
package io.sampo.storage.segment.repair;

import org.jspecify.annotations.NullMarked;
