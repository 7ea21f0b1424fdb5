/**
 * The metadata state machine on top of Raft: its operations, state and persistence. It applies the
 * catalog's rules and is independent of proposers and actors. Start with {@link
 * ClusterStateTransitions}.
 */
@NullMarked
package io.sampo.cluster.control.metadata;

import org.jspecify.annotations.NullMarked;
