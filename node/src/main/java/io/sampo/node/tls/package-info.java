/** TLS for peers and clients: PEM files, keys and engines. Must not know settings or topology. */
@NullMarked
package io.sampo.node.tls;

import org.jspecify.annotations.NullMarked;
