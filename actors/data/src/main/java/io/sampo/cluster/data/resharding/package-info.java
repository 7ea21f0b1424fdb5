/** What shards and routing need to know of a resharding: hash rings, versions and peer calls. */
@NullMarked
package io.sampo.cluster.data.resharding;

import org.jspecify.annotations.NullMarked;
