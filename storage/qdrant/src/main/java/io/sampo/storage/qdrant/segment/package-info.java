/**
 * The files of one Qdrant segment: ids, vectors and payloads. Must not depend on other segments or
 * on the WAL. Start with {@link SegmentReader}.
 */
@NullMarked
package io.sampo.storage.qdrant.segment;

import org.jspecify.annotations.NullMarked;
