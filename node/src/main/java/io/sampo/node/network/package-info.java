/**
 * Connections to servers outside the cluster: their proxy and certificates. It does not know what
 * is requested, and plays no part between peers.
 */
@NullMarked
package io.sampo.node.network;

import org.jspecify.annotations.NullMarked;
