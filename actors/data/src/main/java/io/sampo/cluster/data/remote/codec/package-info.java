/**
 * The requests to other peers' replicas and their wire formats, independent of senders and
 * handlers. Start with {@link ShardRequest}.
 */
@NullMarked
package io.sampo.cluster.data.remote.codec;

import org.jspecify.annotations.NullMarked;
