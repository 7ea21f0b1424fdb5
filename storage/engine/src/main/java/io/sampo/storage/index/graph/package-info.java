/**
 * Proximity graphs for approximate nearest-neighbor search: building, file format and search. Must
 * not depend on points, payloads or filters. Start with {@link GraphIndex}.
 */
@NullMarked
package io.sampo.storage.index.graph;

import org.jspecify.annotations.NullMarked;
