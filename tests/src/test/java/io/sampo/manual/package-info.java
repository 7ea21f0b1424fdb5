/** Checks the manual's links, and runs its examples against real servers. */
@NullMarked
package io.sampo.manual;

import org.jspecify.annotations.NullMarked;
