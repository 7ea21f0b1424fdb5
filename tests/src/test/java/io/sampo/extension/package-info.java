/** Tests of the JUnit extension with real servers, and its benchmark. */
@NullMarked
package io.sampo.extension;

import org.jspecify.annotations.NullMarked;
