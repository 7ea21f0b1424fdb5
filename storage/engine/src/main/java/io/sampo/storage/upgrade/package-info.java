/**
 * Brings the shards of earlier releases into the present form, before the engine opens or copies
 * them. Must not depend on an open shard. Start with {@link ShardUpgrader}.
 */
@NullMarked
package io.sampo.storage.upgrade;

import org.jspecify.annotations.NullMarked;
