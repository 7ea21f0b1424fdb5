/** Quotas, and the issues that a node reports to its operator. */
@NullMarked
package io.sampo.cluster.api.upkeep;

import org.jspecify.annotations.NullMarked;
