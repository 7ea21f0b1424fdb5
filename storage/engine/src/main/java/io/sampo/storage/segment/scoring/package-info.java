/**
 * The quantized copies with which a segment's vectors are scored, and what each way of scoring
 * costs. Must not depend on the segment. Start with {@link SearchCostModel}.
 */
@NullMarked
package io.sampo.storage.segment.scoring;

import org.jspecify.annotations.NullMarked;
