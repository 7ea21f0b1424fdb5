/**
 * Snapshots, backups, restores, forks and archives. It reaches replicas through their handles, and
 * knows no other feature, REST or gRPC. Start with {@link BackupAssembly}.
 */
@NullMarked
package io.sampo.cluster.backup;

import org.jspecify.annotations.NullMarked;
