/**
 * Exports the profiles of requests as spans over OTLP. It knows nothing of the requests but their
 * profiles. Start with {@link QueuedTraceExporter}.
 */
@NullMarked
package io.sampo.node.tracing;

import org.jspecify.annotations.NullMarked;
