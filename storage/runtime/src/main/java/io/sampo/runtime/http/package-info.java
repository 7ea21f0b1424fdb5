/**
 * URLs, and connections of outgoing HTTP requests. It must not know what is requested. Start with
 * {@link HttpConnector}.
 */
@NullMarked
package io.sampo.runtime.http;

import org.jspecify.annotations.NullMarked;
