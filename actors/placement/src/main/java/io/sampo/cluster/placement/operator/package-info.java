/** The cluster API: status, membership changes, transfers and metadata keys. */
@NullMarked
package io.sampo.cluster.placement.operator;

import org.jspecify.annotations.NullMarked;
