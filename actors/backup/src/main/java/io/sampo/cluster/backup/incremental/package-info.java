/**
 * Creates, verifies, restores and deletes backups across peers (decision 0038). It must not know
 * archived operations, or the kind of store. Start with {@link BackupService}.
 */
@NullMarked
package io.sampo.cluster.backup.incremental;

import org.jspecify.annotations.NullMarked;
