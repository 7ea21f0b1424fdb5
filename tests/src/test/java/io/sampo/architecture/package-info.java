/**
 * Architecture tests: layering, allowed dependencies and source conventions. Knows package names,
 * and must not know what the code does. Start with {@link ArchitectureTest}.
 */
@NullMarked
package io.sampo.architecture;

import org.jspecify.annotations.NullMarked;
