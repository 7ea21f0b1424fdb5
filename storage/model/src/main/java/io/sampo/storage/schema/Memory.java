package io.sampo.storage.schema;

/** A component's memory placement: on disk, preloaded into the page cache, or pinned in RAM. */
public enum Memory {
  COLD,
  CACHED,
  PINNED
}
