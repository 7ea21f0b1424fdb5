/**
 * Reads what is left in the files of damaged shards, and builds a new shard of it. It never changes
 * those files, and knows nothing of peers. Start with {@link io.sampo.storage.salvage.Remains} and
 * {@link io.sampo.storage.salvage.RemnantMerger}.
 */
@NullMarked
package io.sampo.storage.salvage;

import org.jspecify.annotations.NullMarked;
