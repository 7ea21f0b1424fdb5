/**
 * The JSON parser and shared JSON helpers. Must not know routes or the HTTP server. Start with
 * {@link JsonReader}.
 */
@NullMarked
package io.sampo.http.json;

import org.jspecify.annotations.NullMarked;
