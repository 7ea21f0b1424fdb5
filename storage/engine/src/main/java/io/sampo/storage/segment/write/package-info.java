/**
 * The segments of a shard as its writer sees them: which one takes new rows, when it is sealed, and
 * which row a write replaces. Must not depend on operations or on the choice of merges. Start with
 * {@link WritableSegmentSet}.
 */
@NullMarked
package io.sampo.storage.segment.write;

import org.jspecify.annotations.NullMarked;
