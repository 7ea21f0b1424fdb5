/**
 * The operations that a transfer needs from peers and from the catalog. Must not depend on their
 * implementation.
 */
@NullMarked
package io.sampo.transfer.port;

import org.jspecify.annotations.NullMarked;
