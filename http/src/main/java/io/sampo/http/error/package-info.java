/**
 * Errors of REST requests, and the mapping of all errors to HTTP status codes. Must not know routes
 * or JSON readers.
 */
@NullMarked
package io.sampo.http.error;

import org.jspecify.annotations.NullMarked;
