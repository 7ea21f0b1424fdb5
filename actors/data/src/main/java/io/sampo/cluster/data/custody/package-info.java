/**
 * Decides what becomes of each <i>copy</i>, which is a folder with one shard's files: a replica, or
 * one that is set aside. No other package deletes, replaces or adopts such a folder. It must not
 * know client requests. Start with {@link CopyRule} and {@link Custodian}.
 *
 * <p>A copy's <i>heirs</i> are the shards that have taken its points in a resharding.
 */
@NullMarked
package io.sampo.cluster.data.custody;

import org.jspecify.annotations.NullMarked;
