/** The JSON parser and shared JSON helpers. Must not know routes or the HTTP server. */
@NullMarked
package io.sampo.http.json;

import org.jspecify.annotations.NullMarked;
