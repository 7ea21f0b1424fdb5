/** Downloads snapshots from HTTP URLs. */
@NullMarked
package io.sampo.cluster.operations.snapshot.download;

import org.jspecify.annotations.NullMarked;
