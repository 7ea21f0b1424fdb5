/** Stores snapshots and backup files in a directory or an S3 bucket. */
@NullMarked
package io.sampo.cluster.operations.snapshot.store;

import org.jspecify.annotations.NullMarked;
