/**
 * Test fixtures for a cluster of real server processes and a network that can be partitioned. Uses
 * only the network APIs and signals; must not know the server's internals. Start with {@link
 * LocalCluster}.
 */
@NullMarked
package io.sampo.peers;

import org.jspecify.annotations.NullMarked;
