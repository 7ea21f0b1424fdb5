/** Memory and disk quotas, and the issues reported to operators. Independent of REST and gRPC. */
@NullMarked
package io.sampo.cluster.data.upkeep;

import org.jspecify.annotations.NullMarked;
