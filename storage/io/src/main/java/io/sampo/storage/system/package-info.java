/**
 * System calls that the JDK does not offer. Must not depend on what they are used for. Start with
 * {@link LibcFunction}.
 */
@NullMarked
package io.sampo.storage.system;

import org.jspecify.annotations.NullMarked;
