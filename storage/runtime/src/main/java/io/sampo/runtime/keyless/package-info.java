/**
 * Which addresses may use a node without a credential, on any of its ports. Start with {@link
 * io.sampo.runtime.keyless.KeylessClients}.
 */
@NullMarked
package io.sampo.runtime.keyless;

import org.jspecify.annotations.NullMarked;
