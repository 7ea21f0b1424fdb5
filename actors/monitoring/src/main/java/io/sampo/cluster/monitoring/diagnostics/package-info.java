/**
 * Diagnostics for operators: health, memory reports, logging and audit queries. Start with {@link
 * NodeDiagnostics}. It knows other features only through {@code cluster.api}, and must not know
 * REST.
 */
@NullMarked
package io.sampo.cluster.monitoring.diagnostics;

import org.jspecify.annotations.NullMarked;
