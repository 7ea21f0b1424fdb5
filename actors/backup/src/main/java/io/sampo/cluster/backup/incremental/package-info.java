/** Creates, verifies, restores and deletes backups across peers. */
@NullMarked
package io.sampo.cluster.backup.incremental;

import org.jspecify.annotations.NullMarked;
