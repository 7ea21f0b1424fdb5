/**
 * Names the faults of peers, with their causes and remedies. Start with {@link Diagnosis}. It only
 * reports: no routing or placement may depend on it.
 */
@NullMarked
package io.sampo.cluster.monitoring.findings;

import org.jspecify.annotations.NullMarked;
