/**
 * Archives the operations of collections in the backup store, and restores them to a moment. It
 * reads only through the feed and backups, and knows no WAL and no replica. Start with {@link
 * ArchiveService}.
 *
 * <p>{@code docs/contributing/glossary.md} defines chain, chunk, base, range, session and era. This
 * package also uses these terms:
 *
 * <ul>
 *   <li>The <i>store</i> is the directory or bucket of a peer's backups. Peers may share one, or
 *       each have their own.
 *   <li>A chain is <i>open</i> while an archiver appends to it, and has <i>ended</i> afterwards.
 *       Its <i>writer</i> is that archiver, not a replica.
 *   <li>A <i>copy</i> of a cluster was started from its disks, and may use the same store. A chain
 *       is <i>foreign</i> if its session has another owner. A <i>rival</i> is a session that has
 *       the same owner, but that this cluster's catalog has never had. The two clusters <i>part</i>
 *       when one notices that, and takes a new owner.
 *   <li>To <i>trim</i> a chain is to drop the bases and chunks that its retention no longer needs.
 *   <li>An <i>inspection</i> lists a chain's files, and records missing and damaged ones in its
 *       descriptor. The last such finding is its <i>incident</i>.
 *   <li>An <i>announcement</i> commits the time at which a change of the definition is sent,
 *       because the catalog has no times.
 * </ul>
 */
@NullMarked
package io.sampo.cluster.backup.archive;

import org.jspecify.annotations.NullMarked;
