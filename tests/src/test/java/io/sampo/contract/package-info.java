/**
 * Contract tests: Qdrant's recorded responses, malformed requests and the OpenAPI document, against
 * a running Sampo. Uses only the network APIs; must not know the server's internals. Start with
 * {@link OracleReport} and {@link MalformedRequests}.
 */
@NullMarked
package io.sampo.contract;

import org.jspecify.annotations.NullMarked;
