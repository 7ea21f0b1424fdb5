/** Manages which replicas this peer hosts, their folders and their informational files. */
@NullMarked
package io.sampo.cluster.data.hosting;

import org.jspecify.annotations.NullMarked;
