/**
 * Restores and forks: their job, its steps, and snapshots of Sampo and Qdrant as sources. It knows
 * backups and archives only as a {@link RestoreSource}. Start with {@link RestoreJob}.
 */
@NullMarked
package io.sampo.cluster.backup.restore;

import org.jspecify.annotations.NullMarked;
