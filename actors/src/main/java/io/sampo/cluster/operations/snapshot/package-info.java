/**
 * Creates, stores, downloads and restores snapshots and backups. This package reaches replicas
 * through their handles and is independent of the REST and gRPC layers.
 */
@NullMarked
package io.sampo.cluster.operations.snapshot;

import org.jspecify.annotations.NullMarked;
