/**
 * Helpers that several modules share: futures, time and text. A class belongs here if it has two
 * users and needs only the JDK, Jackson and SLF4J.
 */
@NullMarked
package io.sampo.runtime;

import org.jspecify.annotations.NullMarked;
