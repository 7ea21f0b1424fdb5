/**
 * Runs a peer in a Kubernetes StatefulSet: finds the cluster at startup, and leaves it on a
 * scale-down. This package only reads from the Kubernetes API, and is independent of shards. Start
 * with {@link PeerDiscovery}.
 */
@NullMarked
package io.sampo.node.pod;

import org.jspecify.annotations.NullMarked;
