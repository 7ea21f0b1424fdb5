/**
 * The messages between a standby and its source, and the client that sends them. It does not know
 * what a follower does with them. Start with {@link SourceRequest}.
 */
@NullMarked
package io.sampo.cluster.standby.remote;

import org.jspecify.annotations.NullMarked;
