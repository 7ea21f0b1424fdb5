/**
 * Standby clusters: following another cluster, serving one, switchover and promotion. It knows no
 * other feature, and not where the other cluster is. Start with {@link StandbyService}.
 *
 * <p>{@code docs/contributing/glossary.md} defines link, role, follower, floor and comparison. This
 * package also uses these terms:
 *
 * <ul>
 *   <li>A <i>listing</i> is the remote's list of its collections and aliases, with its link.
 *   <li>A <i>switchover</i> swaps primary and standby without losing a write. The primary is
 *       <i>fenced</i>, which makes it read-only, until the standby has committed the outcome.
 *   <li>A <i>promotion</i> makes the standby writable without the primary's help.
 *   <li>A collection has <i>diverged</i> if it may have writes that the remote lacks, as on the
 *       former primary after a promotion. An <i>export</i> saves them before it follows the remote.
 *   <li>A <i>leftover</i> is a former primary's collection that the promoted remote has no copy of.
 *   <li>A shard's replicas are <i>level</i> if they have the same operations.
 *   <li>A shard key is <i>unfilled</i> while it waits for a tenant's move, and its fallback key
 *       serves its requests.
 * </ul>
 */
@NullMarked
package io.sampo.cluster.standby;

import org.jspecify.annotations.NullMarked;
