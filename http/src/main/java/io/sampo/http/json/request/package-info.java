/**
 * Reads and validates REST request bodies. Must not know routes or responses. Start with {@link
 * QueryReader}.
 */
@NullMarked
package io.sampo.http.json.request;

import org.jspecify.annotations.NullMarked;
