/**
 * Raft consensus, built on MicroRaft. This package treats operations as opaque bytes and members as
 * numeric ids.
 */
@NullMarked
package io.sampo.cluster.control.consensus;

import org.jspecify.annotations.NullMarked;
