/**
 * Quotas, and the issues that a node reports to its operator. Start with {@link UpkeepApi}. It must
 * not know how they are enforced or found.
 */
@NullMarked
package io.sampo.cluster.api.upkeep;

import org.jspecify.annotations.NullMarked;
