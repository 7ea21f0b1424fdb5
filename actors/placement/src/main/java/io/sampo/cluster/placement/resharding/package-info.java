/**
 * Online resharding: the old and new hash rings, and the actor that runs the stages. Independent of
 * the peer protocol.
 */
@NullMarked
package io.sampo.cluster.placement.resharding;

import org.jspecify.annotations.NullMarked;
