/**
 * Assembles and starts a node, standalone or clustered. It alone connects the features, and must
 * not know REST, gRPC or configuration files. Start with {@link LocalNode}.
 */
@NullMarked
package io.sampo.cluster.peer;

import org.jspecify.annotations.NullMarked;
