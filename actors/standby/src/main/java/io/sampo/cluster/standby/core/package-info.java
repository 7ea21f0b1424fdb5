/**
 * The protocol by which a collection follows another, as pure functions. This package knows no
 * network, storage or clock.
 */
@NullMarked
package io.sampo.cluster.standby.core;

import org.jspecify.annotations.NullMarked;
