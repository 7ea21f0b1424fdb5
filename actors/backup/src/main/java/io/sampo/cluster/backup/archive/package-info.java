/**
 * Archives the operations of collections in the backup store, and restores them to a moment. It
 * reads only through the feed and backups, and knows no WAL and no replica. Start with {@link
 * ArchiveService}.
 */
@NullMarked
package io.sampo.cluster.backup.archive;

import org.jspecify.annotations.NullMarked;
