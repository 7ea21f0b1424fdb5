/**
 * Connections and messages between peers. This package handles addresses, services and bytes, and
 * must not depend on what the bytes mean.
 */
@NullMarked
package io.sampo.cluster.wire;

import org.jspecify.annotations.NullMarked;
