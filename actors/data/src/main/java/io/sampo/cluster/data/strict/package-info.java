/**
 * Strict mode: checks requests against a collection's limits and computes their rate limit cost.
 * Stateless except for {@link RateLimits}, and independent of routing and shards. Start with {@link
 * StrictMode}.
 */
@NullMarked
package io.sampo.cluster.data.strict;

import org.jspecify.annotations.NullMarked;
