/**
 * Filter evaluation on a segment: by bitmaps where payload indexes apply, otherwise row by row.
 * Must not depend on files, segment internals, vectors or wire formats. Start with {@link
 * FilterPlan}.
 */
@NullMarked
package io.sampo.storage.filter;

import org.jspecify.annotations.NullMarked;
