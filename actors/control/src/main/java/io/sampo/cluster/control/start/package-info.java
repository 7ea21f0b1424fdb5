/**
 * Decides how a peer starts, from its disk, its flags and what other peers say, and notices when a
 * running peer's cluster has been replaced. It must not know how a decision is carried out. Start
 * with {@link StartRules}.
 */
@NullMarked
package io.sampo.cluster.control.start;

import org.jspecify.annotations.NullMarked;
