/** The cluster API: status, membership changes, transfers and metadata keys. */
@NullMarked
package io.sampo.cluster.operations.cluster;

import org.jspecify.annotations.NullMarked;
