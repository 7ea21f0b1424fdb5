/**
 * Where the files of snapshots, backups and archives are stored or come from: directories, S3
 * buckets and URLs. It must not know their content. Start with {@link SnapshotStore}.
 */
@NullMarked
package io.sampo.cluster.backup.store;

import org.jspecify.annotations.NullMarked;
