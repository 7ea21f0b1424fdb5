package io.sampo.cluster.raft;

/** The no-op entry that a new leader appends to commit the entries of earlier terms. */
enum NoOpEntry {
  ENTRY
}
