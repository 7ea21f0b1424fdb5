/**
 * The peer and catalog operations that a transfer needs. Must not depend on their implementation.
 * Start with {@link ShardTransferClusterClient}.
 */
@NullMarked
package io.sampo.transfer.port;

import org.jspecify.annotations.NullMarked;
