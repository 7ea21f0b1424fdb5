/**
 * Vector quantization: encoding vectors in a few bits and estimating their similarity to a query.
 * Must not depend on files, segments or graphs. Start with {@link QuantizedRows}.
 */
@NullMarked
package io.sampo.storage.quantization;

import org.jspecify.annotations.NullMarked;
