/**
 * The change stream as clients see it. It does not know how operations are collected. Start with
 * {@link ChangesApi}.
 */
@NullMarked
package io.sampo.cluster.api.changes;

import org.jspecify.annotations.NullMarked;
