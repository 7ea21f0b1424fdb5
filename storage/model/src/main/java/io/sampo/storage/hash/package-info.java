/**
 * Hash functions whose values clients, peers or stored files rely on. Must not depend on what is
 * hashed. Start with {@link SipHash}.
 */
@NullMarked
package io.sampo.storage.hash;

import org.jspecify.annotations.NullMarked;
