/**
 * A peer as a pod of a Kubernetes StatefulSet: finding the cluster at startup, and leaving it on a
 * scale-down. It only reads from Kubernetes, and knows nothing about shards.
 */
@NullMarked
package io.sampo.node.pod;

import org.jspecify.annotations.NullMarked;
