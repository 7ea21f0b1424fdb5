/**
 * The peer and catalog operations that a transfer needs. Must not depend on their implementation.
 */
@NullMarked
package io.sampo.transfer.port;

import org.jspecify.annotations.NullMarked;
