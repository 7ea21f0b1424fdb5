/** Pins the files of replicas and writes them to archives, with their header. */
@NullMarked
package io.sampo.cluster.operations.snapshot.archive;

import org.jspecify.annotations.NullMarked;
