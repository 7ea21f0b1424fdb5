package io.sampo.storage.io;

/** Files that the scrub verifies periodically. */
public interface ScrubTarget {
  /**
   * Verifies the files on the device, and acts on any damage. Blocks. If it throws or the cursor
   * stops it, a later call continues the pass.
   */
  void scrub(ScrubCursor cursor);
}
