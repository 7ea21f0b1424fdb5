/** Durations, profiles and traces of client requests, which both servers record. */
@NullMarked
package io.sampo.cluster.api.requests;

import org.jspecify.annotations.NullMarked;
