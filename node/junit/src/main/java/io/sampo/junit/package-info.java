/**
 * Runs Sampo for JUnit tests, in child processes. Start with {@link Sampo}, or with the annotation
 * {@link WithSampo}. This code needs only Java 17 and JUnit, and knows no class of the server.
 */
@NullMarked
package io.sampo.junit;

import org.jspecify.annotations.NullMarked;
