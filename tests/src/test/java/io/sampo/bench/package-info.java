/**
 * Black-box benchmarks of a real server: CPU time, latencies, and ratios to a baseline in the same
 * run. Must not know the server's internals.
 */
@NullMarked
package io.sampo.bench;

import org.jspecify.annotations.NullMarked;
