/**
 * Writes points and the responses that have Qdrant's shapes. Sampo's own are records that {@link
 * io.sampo.cluster.api.json.ApiJson} binds. Must not know routes or the HTTP server. Start with
 * {@link PointJsonWriter}.
 */
@NullMarked
package io.sampo.http.json.response;

import org.jspecify.annotations.NullMarked;
