/**
 * The coordinator's fenced Pekko Persistence journal and snapshot store on the Raft log.
 * Independent of the coordinator's decisions. Start with {@link RaftJournal}.
 */
@NullMarked
package io.sampo.cluster.control.journal;

import org.jspecify.annotations.NullMarked;
