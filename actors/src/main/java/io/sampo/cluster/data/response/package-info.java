/** Protocol-independent response memory accounting, shared by the REST and gRPC servers. */
@NullMarked
package io.sampo.cluster.data.response;

import org.jspecify.annotations.NullMarked;
