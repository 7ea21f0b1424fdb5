/**
 * Runs the tasks of backups, restores, forks and archives on any peer, and holds the services that
 * they share. It knows none of their calls. Start with {@link PeerTasks}.
 */
@NullMarked
package io.sampo.cluster.backup.task;

import org.jspecify.annotations.NullMarked;
