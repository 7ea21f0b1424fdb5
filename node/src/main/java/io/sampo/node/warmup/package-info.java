/**
 * The JIT warm-up: the node searches one of its own replicas over REST and gRPC, so that this code
 * is compiled before clients need it. It never writes, and never contacts another peer. Start with
 * {@link Warmup}.
 */
@NullMarked
package io.sampo.node.warmup;

import org.jspecify.annotations.NullMarked;
