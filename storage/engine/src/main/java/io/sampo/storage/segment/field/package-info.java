/**
 * The vector fields of a shard, and the encoding of the stamps of a point's fields. Must not depend
 * on segments or their files. Start with {@link VectorSchema}.
 */
@NullMarked
package io.sampo.storage.segment.field;

import org.jspecify.annotations.NullMarked;
