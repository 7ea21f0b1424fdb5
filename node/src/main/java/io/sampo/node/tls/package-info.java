/**
 * The TLS engines of the client and peer ports. Must not depend on settings or topology. Start with
 * {@link TlsEngineFactory}.
 */
@NullMarked
package io.sampo.node.tls;

import org.jspecify.annotations.NullMarked;
