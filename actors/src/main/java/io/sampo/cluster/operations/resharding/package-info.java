/** Online resharding: its hash rings and driving actor. Independent of the peer protocol. */
@NullMarked
package io.sampo.cluster.operations.resharding;

import org.jspecify.annotations.NullMarked;
