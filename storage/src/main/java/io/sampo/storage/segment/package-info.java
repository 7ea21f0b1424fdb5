/**
 * Segments of a shard: their rows, vectors, payloads and indexes, and the manifest that lists them.
 * Must not depend on how segments are searched or which ones are written. Start with {@link
 * Segment}.
 */
@NullMarked
package io.sampo.storage.segment;

import org.jspecify.annotations.NullMarked;
