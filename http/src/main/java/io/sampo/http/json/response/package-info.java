/**
 * Writes points, and the responses whose shape no record of the API has. {@link
 * io.sampo.cluster.api.json.ApiJson} binds the others, and the records within these. Must not know
 * routes or the HTTP server. Start with {@link PointJsonWriter}.
 */
@NullMarked
package io.sampo.http.json.response;

import org.jspecify.annotations.NullMarked;
