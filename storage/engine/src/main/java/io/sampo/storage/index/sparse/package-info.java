/**
 * Inverted indexes of sparse vectors, which map each dimension to rows and weights. Must not depend
 * on filters, segments or points. Start with {@link InvertedIndex}.
 */
@NullMarked
package io.sampo.storage.index.sparse;

import org.jspecify.annotations.NullMarked;
