/**
 * Calls of the operating system that the JDK does not offer. Must not know what they are used for.
 */
@NullMarked
package io.sampo.storage.system;

import org.jspecify.annotations.NullMarked;
