/**
 * Requests and responses of the peer protocol, and their wire formats. Must not know who sends or
 * handles them.
 */
@NullMarked
package io.sampo.cluster.data.remote.codec;

import org.jspecify.annotations.NullMarked;
