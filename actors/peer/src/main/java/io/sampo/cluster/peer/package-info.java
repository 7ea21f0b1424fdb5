/** Assembles and starts a node, standalone or clustered. */
@NullMarked
package io.sampo.cluster.peer;

import org.jspecify.annotations.NullMarked;
