/**
 * Pins the files of replicas and writes them to a snapshot, with its header. It must not know where
 * that is stored. Start with {@link SnapshotCreator}.
 */
@NullMarked
package io.sampo.cluster.backup.snapshot;

import org.jspecify.annotations.NullMarked;
