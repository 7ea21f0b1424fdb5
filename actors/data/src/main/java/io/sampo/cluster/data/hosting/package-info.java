/**
 * Derives from the catalog which replicas this peer hosts, and manages their folders and WALs. It
 * must not know client requests. Start with {@link ReplicaAssignmentPublisher}.
 */
@NullMarked
package io.sampo.cluster.data.hosting;

import org.jspecify.annotations.NullMarked;
