/**
 * Tests of the benchmark harness in {@code tests/footprint}, and a microbenchmark of the disk. A
 * benchmark of a whole server belongs in that harness.
 */
@NullMarked
package io.sampo.bench;

import org.jspecify.annotations.NullMarked;
