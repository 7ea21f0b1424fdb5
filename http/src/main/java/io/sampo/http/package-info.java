/** The endpoint-independent REST server: connections, limits, encodings and response envelopes. */
@NullMarked
package io.sampo.http;

import org.jspecify.annotations.NullMarked;
