/** Messages and wire formats of the peer protocol, independent of senders and handlers. */
@NullMarked
package io.sampo.cluster.data.remote.codec;

import org.jspecify.annotations.NullMarked;
