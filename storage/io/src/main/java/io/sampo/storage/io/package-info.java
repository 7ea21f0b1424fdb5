/**
 * File I/O, memory mapping and storage errors, with paced writeback that protects the WAL's
 * latency. No other shard package accesses files. It treats content as opaque bytes. Start with
 * {@link Disk}.
 */
@NullMarked
package io.sampo.storage.io;

import org.jspecify.annotations.NullMarked;
