/**
 * Hosts background jobs: a {@link io.sampo.cluster.control.job.CollectionJob}, the class to start
 * with, under its collection's supervisor, and a {@link io.sampo.cluster.control.job.ClaimedJob} on
 * the peer that owns it. It must not know what any job does.
 */
@NullMarked
package io.sampo.cluster.control.job;

import org.jspecify.annotations.NullMarked;
