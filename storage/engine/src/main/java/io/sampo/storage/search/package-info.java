/**
 * Reads on an immutable view of a shard: search plans, scans, scrolls and facets. Must not depend
 * on the write path, replicas or peers. Start with {@link SearchPlan}.
 */
@NullMarked
package io.sampo.storage.search;

import org.jspecify.annotations.NullMarked;
