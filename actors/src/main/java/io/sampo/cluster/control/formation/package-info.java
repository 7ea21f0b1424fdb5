/**
 * The control cluster that hosts the coordinator: failure detection, and forming, joining and
 * downing under Raft's direction. It uses the Raft status and heartbeats, and is independent of the
 * catalog.
 */
@NullMarked
package io.sampo.cluster.control.formation;

import org.jspecify.annotations.NullMarked;
