/**
 * Snapshots, backups, schedules, archives and restores, as clients see them. Start with {@link
 * SnapshotsApi}. It must not know stores or file formats.
 */
@NullMarked
package io.sampo.cluster.api.backup;

import org.jspecify.annotations.NullMarked;
