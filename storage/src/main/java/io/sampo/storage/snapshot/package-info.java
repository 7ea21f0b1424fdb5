/** Snapshot files: tar archives with checksums. Must not depend on what the archived files mean. */
@NullMarked
package io.sampo.storage.snapshot;

import org.jspecify.annotations.NullMarked;
