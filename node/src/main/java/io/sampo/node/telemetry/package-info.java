/**
 * Reads statistics about this process and its host from the operating system. Start with {@link
 * ProcessTelemetryReader}.
 */
@NullMarked
package io.sampo.node.telemetry;

import org.jspecify.annotations.NullMarked;
