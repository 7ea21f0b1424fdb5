/**
 * File I/O and memory mapping for shards; no other shard package accesses files. It treats content
 * as opaque bytes.
 */
@NullMarked
package io.sampo.storage.io;

import org.jspecify.annotations.NullMarked;
