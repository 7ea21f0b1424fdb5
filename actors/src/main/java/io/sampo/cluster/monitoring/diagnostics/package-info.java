/**
 * Diagnostics for operators: health, memory reports, logging and audit queries. Independent of
 * REST.
 */
@NullMarked
package io.sampo.cluster.monitoring.diagnostics;

import org.jspecify.annotations.NullMarked;
