/** The snapshot and backup operations that REST and gRPC call. */
@NullMarked
package io.sampo.cluster.api.backup;

import org.jspecify.annotations.NullMarked;
