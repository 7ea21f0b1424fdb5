/** Pins the files of replicas and writes them to archives, with their header. */
@NullMarked
package io.sampo.cluster.backup.snapshot;

import org.jspecify.annotations.NullMarked;
