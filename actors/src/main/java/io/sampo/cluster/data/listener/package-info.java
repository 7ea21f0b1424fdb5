/** Accepts the connections of REST and gRPC clients. It knows nothing of their requests. */
@NullMarked
package io.sampo.cluster.data.listener;

import org.jspecify.annotations.NullMarked;
