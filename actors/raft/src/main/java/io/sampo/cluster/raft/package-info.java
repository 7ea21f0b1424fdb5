/** Raft consensus on MicroRaft. Operations are opaque bytes and members are numeric ids. */
@NullMarked
package io.sampo.cluster.raft;

import org.jspecify.annotations.NullMarked;
