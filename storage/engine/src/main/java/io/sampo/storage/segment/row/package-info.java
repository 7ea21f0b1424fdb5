/**
 * What a segment stores for each row, apart from vectors: its id, stamp, payload and deletion. Must
 * not depend on the segment or its indexes. Start with {@link RowMetadataFile}.
 */
@NullMarked
package io.sampo.storage.segment.row;

import org.jspecify.annotations.NullMarked;
