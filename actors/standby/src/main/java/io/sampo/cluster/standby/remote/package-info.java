/**
 * The messages between a standby and its source, and the client that sends them. This package does
 * not know what a follower does with them.
 */
@NullMarked
package io.sampo.cluster.standby.remote;

import org.jspecify.annotations.NullMarked;
