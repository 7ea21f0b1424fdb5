/** Where snapshot files are stored or come from: directories, S3 buckets and URLs. */
@NullMarked
package io.sampo.cluster.backup.store;

import org.jspecify.annotations.NullMarked;
