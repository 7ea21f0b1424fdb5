/**
 * The REST server: connections, limits, encodings and response envelopes. Start with {@link
 * RestServer}. Of the cluster, it must know only the API and the listener.
 */
@NullMarked
package io.sampo.http;

import org.jspecify.annotations.NullMarked;
