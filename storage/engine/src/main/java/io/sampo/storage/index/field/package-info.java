/**
 * Payload indexes of one segment, which map the values at a path to rows. Works on encoded payloads
 * and row numbers. Must not depend on compound filters, segments, files or point ids. Start with
 * {@link SegmentPayloadIndexes}.
 */
@NullMarked
package io.sampo.storage.index.field;

import org.jspecify.annotations.NullMarked;
