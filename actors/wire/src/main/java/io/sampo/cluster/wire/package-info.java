/**
 * Connections and calls between peers (decision 0010). It knows no metadata and no message of a
 * feature. Start with {@link PeerClient} and {@link PeerNetwork}.
 */
@NullMarked
package io.sampo.cluster.wire;

import org.jspecify.annotations.NullMarked;
