/**
 * The JSON parser, and helpers that requests and responses share. Must not know routes or the HTTP
 * server.
 */
@NullMarked
package io.sampo.http.json;

import org.jspecify.annotations.NullMarked;
