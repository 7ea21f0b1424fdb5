/**
 * Exports the profiles of requests as spans over OTLP. It knows nothing of the requests but their
 * profiles.
 */
@NullMarked
package io.sampo.node.tracing;

import org.jspecify.annotations.NullMarked;
