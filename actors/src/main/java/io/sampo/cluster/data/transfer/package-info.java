/** Catalog-dependent transfer code: frozen source files, and point migration for resharding. */
@NullMarked
package io.sampo.cluster.data.transfer;

import org.jspecify.annotations.NullMarked;
