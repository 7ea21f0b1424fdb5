/**
 * The coordinator's Pekko Persistence journal and snapshot store on top of the Raft log.
 * Independent of the coordinator's decisions.
 */
@NullMarked
package io.sampo.cluster.control.journal;

import org.jspecify.annotations.NullMarked;
