/**
 * Manages this peer's replicas: which ones it hosts, their folders, and the informational files
 * beside them.
 */
@NullMarked
package io.sampo.cluster.data.hosting;

import org.jspecify.annotations.NullMarked;
