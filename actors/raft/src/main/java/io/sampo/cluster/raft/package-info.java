/**
 * Raft consensus: MicroRaft behind an interface, its store and its workarounds (decision 0007).
 * Operations are opaque bytes and members are numeric ids. Start with {@link RaftGroup}.
 */
@NullMarked
package io.sampo.cluster.raft;

import org.jspecify.annotations.NullMarked;
