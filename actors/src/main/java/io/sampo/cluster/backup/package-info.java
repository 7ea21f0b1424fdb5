/**
 * Implements the snapshot and backup APIs with the classes of its subpackages. It reaches replicas
 * through their handles and is independent of REST and gRPC.
 */
@NullMarked
package io.sampo.cluster.backup;

import org.jspecify.annotations.NullMarked;
