/**
 * The parts of a transfer that depend on the catalog: frozen source files, and point migration
 * during resharding.
 */
@NullMarked
package io.sampo.cluster.data.transfer;

import org.jspecify.annotations.NullMarked;
