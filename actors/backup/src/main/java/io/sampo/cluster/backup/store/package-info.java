/**
 * Where the files of snapshots, backups and archives are stored or come from: directories, buckets
 * in clouds, and URLs. It must not know their content. Start with {@link SnapshotStore}.
 */
@NullMarked
package io.sampo.cluster.backup.store;

import org.jspecify.annotations.NullMarked;
