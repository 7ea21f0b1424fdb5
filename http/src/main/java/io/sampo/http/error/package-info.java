/** REST errors and the mapping to HTTP status codes. Must not know routes or JSON readers. */
@NullMarked
package io.sampo.http.error;

import org.jspecify.annotations.NullMarked;
