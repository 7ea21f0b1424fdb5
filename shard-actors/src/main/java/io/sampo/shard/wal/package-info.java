/**
 * The way of an update through a replica's WAL: the queue before it, the worker that applies it,
 * and the readers of its history. Start with {@link PendingUpdate}. Must not know of actors.
 */
@NullMarked
package io.sampo.shard.wal;

import org.jspecify.annotations.NullMarked;
