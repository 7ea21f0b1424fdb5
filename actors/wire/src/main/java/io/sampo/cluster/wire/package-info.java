/**
 * Connections and calls between peers (decision 0010). It knows no metadata and no message of a
 * feature. Start with {@link PeerClient}, {@link PeerNetwork} and {@link IdentityCheck}.
 */
@NullMarked
package io.sampo.cluster.wire;

import org.jspecify.annotations.NullMarked;
