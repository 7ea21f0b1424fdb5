/**
 * Snapshot files: tar archives with checksums. Must not depend on what the archived files mean.
 * Start with {@link SnapshotWriter} and {@link SnapshotReader}.
 */
@NullMarked
package io.sampo.storage.snapshot;

import org.jspecify.annotations.NullMarked;
