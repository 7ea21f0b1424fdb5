/**
 * The cluster coordinator, the single writer of the catalog. It applies the catalog's rules and
 * never touches point data.
 */
@NullMarked
package io.sampo.cluster.control.coordinator;

import org.jspecify.annotations.NullMarked;
