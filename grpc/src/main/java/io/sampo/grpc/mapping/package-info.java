/**
 * Validates protobuf requests, maps them to the request model, and maps results back. Must not
 * execute requests.
 */
@NullMarked
package io.sampo.grpc.mapping;

import org.jspecify.annotations.NullMarked;
