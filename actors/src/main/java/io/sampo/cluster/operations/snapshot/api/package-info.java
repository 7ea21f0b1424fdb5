/** The snapshot and backup operations that REST and gRPC call. */
@NullMarked
package io.sampo.cluster.operations.snapshot.api;

import org.jspecify.annotations.NullMarked;
