/**
 * Backup schedules: their storage in the cluster metadata, their timing and their outcomes. Also
 * the peers that archive collections. This package does not know how a backup is made or stored.
 */
@NullMarked
package io.sampo.cluster.backup.schedule;

import org.jspecify.annotations.NullMarked;
