/**
 * The protocol by which a collection follows another, as pure functions. It knows no network,
 * storage or clock. Start with {@link FollowerStateMachine}.
 */
@NullMarked
package io.sampo.cluster.standby.core;

import org.jspecify.annotations.NullMarked;
