/**
 * The typed keys that declare a node's settings, and their values. Start with {@link KeyGroup}. It
 * knows no particular key, and reads no file or variable.
 */
@NullMarked
package io.sampo.runtime.settings;

import org.jspecify.annotations.NullMarked;
