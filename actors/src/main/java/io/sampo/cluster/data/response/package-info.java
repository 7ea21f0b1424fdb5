/**
 * Response memory accounting shared by the REST and gRPC servers. Independent of both protocols.
 */
@NullMarked
package io.sampo.cluster.data.response;

import org.jspecify.annotations.NullMarked;
