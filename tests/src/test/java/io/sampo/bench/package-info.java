/** Tests of {@code tests/footprint}, the harness in which a benchmark of a server belongs. */
@NullMarked
package io.sampo.bench;

import org.jspecify.annotations.NullMarked;
