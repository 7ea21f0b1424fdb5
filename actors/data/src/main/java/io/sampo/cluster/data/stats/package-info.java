/**
 * Durations and outcomes of calls to remote replicas. It must not know how they are reported. Start
 * with {@link RemoteCallMetricsRecorder}.
 */
@NullMarked
package io.sampo.cluster.data.stats;

import org.jspecify.annotations.NullMarked;
