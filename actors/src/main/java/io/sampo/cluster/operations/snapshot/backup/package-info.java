/** Creates, verifies, restores and deletes backups across peers. */
@NullMarked
package io.sampo.cluster.operations.snapshot.backup;

import org.jspecify.annotations.NullMarked;
