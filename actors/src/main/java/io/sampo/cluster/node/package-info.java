/** Assembles and starts a node, standalone or clustered. */
@NullMarked
package io.sampo.cluster.node;

import org.jspecify.annotations.NullMarked;
