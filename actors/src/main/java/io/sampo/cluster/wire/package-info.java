/** Connections and RPC between peers. Message bodies are opaque bytes in this package. */
@NullMarked
package io.sampo.cluster.wire;

import org.jspecify.annotations.NullMarked;
