/** Writes REST response bodies. Must not know routes or the HTTP server. */
@NullMarked
package io.sampo.http.json.response;

import org.jspecify.annotations.NullMarked;
