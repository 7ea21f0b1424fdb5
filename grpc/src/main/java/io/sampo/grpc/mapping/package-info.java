/**
 * Validates and maps protobuf requests, and maps results back. Must not execute requests. Start
 * with {@link UpdateMapper}.
 */
@NullMarked
package io.sampo.grpc.mapping;

import org.jspecify.annotations.NullMarked;
