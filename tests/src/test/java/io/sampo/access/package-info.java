/**
 * Tests who gets into a server, from machines that are network namespaces of the test. They need
 * root and {@code iproute2}. Start with {@link AccessTableTest}.
 */
@NullMarked
package io.sampo.access;

import org.jspecify.annotations.NullMarked;
