/**
 * Connections and calls between peers. It knows no metadata and no message of a feature. Start with
 * {@link io.sampo.cluster.wire.PeerClient}.
 */
@NullMarked
package io.sampo.cluster.wire;

import org.jspecify.annotations.NullMarked;
