/**
 * Authentication and authorization shared by REST and gRPC: API keys, JWTs and per-request
 * permissions. It knows neither protocol, nor the points API. Start with {@link
 * io.sampo.cluster.api.access.Rights}.
 */
@NullMarked
package io.sampo.cluster.api.access;

import org.jspecify.annotations.NullMarked;
