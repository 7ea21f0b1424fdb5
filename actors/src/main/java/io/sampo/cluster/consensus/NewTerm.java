package io.sampo.cluster.consensus;

/** The no-op entry that a new leader appends to commit the entries of earlier terms. */
enum NewTerm {
  ENTRY
}
