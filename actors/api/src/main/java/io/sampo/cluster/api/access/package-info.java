/**
 * API keys, JWTs, permissions and the entries of the audit log, for REST and gRPC. It knows neither
 * protocol, nor the points API. Start with {@link Rights} and {@link RequiredAccess}.
 */
@NullMarked
package io.sampo.cluster.api.access;

import org.jspecify.annotations.NullMarked;
