/**
 * Authentication and authorization shared by REST and gRPC: API keys, JWTs and per-request
 * permissions. Independent of both protocols.
 */
@NullMarked
package io.sampo.cluster.api.access;

import org.jspecify.annotations.NullMarked;
