/**
 * Hosts background jobs: a {@link CollectionJob} under its collection's supervisor, and a {@link
 * ClaimedJob} on the peer that owns it. It must not know what any job does. Start with {@link
 * CollectionJob}.
 */
@NullMarked
package io.sampo.cluster.control.job;

import org.jspecify.annotations.NullMarked;
