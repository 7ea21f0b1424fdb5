/** What the REST and gRPC servers share for sending responses. Must not know either protocol. */
@NullMarked
package io.sampo.cluster.response;

import org.jspecify.annotations.NullMarked;
