/**
 * Durations, profiles and traces of client requests, which both servers record. It must not know
 * how a request runs. Start with {@link RequestProfiler}.
 */
@NullMarked
package io.sampo.cluster.api.requests;

import org.jspecify.annotations.NullMarked;
