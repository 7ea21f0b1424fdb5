/**
 * TLS for peers and clients: PEM files, keys and engines. Must not depend on settings or topology.
 */
@NullMarked
package io.sampo.node.tls;

import org.jspecify.annotations.NullMarked;
