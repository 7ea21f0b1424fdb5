/**
 * Fault injection tests against real server processes, which check that acknowledged writes
 * survive. Knows servers only through the launcher and the network APIs. Start with {@link
 * FaultRunner}.
 */
@NullMarked
package io.sampo.fault;

import org.jspecify.annotations.NullMarked;
