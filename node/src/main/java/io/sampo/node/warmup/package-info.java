/**
 * The JIT warm-up: the node searches one of its own replicas and writes to a scratch node, over
 * REST and gRPC, so that this code is compiled before clients need it. It never changes a user's
 * data, and never contacts another peer. Start with {@link Warmup}.
 */
@NullMarked
package io.sampo.node.warmup;

import org.jspecify.annotations.NullMarked;
