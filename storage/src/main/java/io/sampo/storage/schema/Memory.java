package io.sampo.storage.schema;

/**
 * The memory placement of a component: on disk, preloaded into the page cache, or pinned in RAM.
 */
public enum Memory {
  COLD,
  CACHED,
  PINNED
}
