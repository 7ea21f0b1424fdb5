/**
 * Memory and disk quotas, and the issues that a node reports to operators. Independent of the REST
 * and gRPC layers.
 */
@NullMarked
package io.sampo.cluster.operations.upkeep;

import org.jspecify.annotations.NullMarked;
