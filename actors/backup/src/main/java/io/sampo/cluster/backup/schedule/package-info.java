/**
 * Backup schedules: their storage in the cluster metadata, their timing and their outcomes. It must
 * not know how a backup is made or stored. Start with {@link BackupScheduler}.
 */
@NullMarked
package io.sampo.cluster.backup.schedule;

import org.jspecify.annotations.NullMarked;
