/**
 * REST errors and the mapping to HTTP status codes. Must not know routes or JSON readers. Start
 * with {@link ErrorResponse}.
 */
@NullMarked
package io.sampo.http.error;

import org.jspecify.annotations.NullMarked;
