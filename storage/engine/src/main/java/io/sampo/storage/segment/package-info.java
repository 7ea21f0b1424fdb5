/**
 * Segments of a shard: their rows, vectors, payloads and indexes, and the manifest that lists them.
 * A segment is built from the packages {@code field}, {@code row} and {@code scoring}, and changed
 * by {@code write}. Must not depend on how segments are searched or which ones are written. Start
 * with {@link Segment}.
 */
@NullMarked
package io.sampo.storage.segment;

import org.jspecify.annotations.NullMarked;
