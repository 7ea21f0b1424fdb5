/**
 * Reads the time to which an archive is restored. Pure: it knows no clock and no collection. Start
 * with {@link MomentParser}.
 */
@NullMarked
package io.sampo.cluster.api.moment;

import org.jspecify.annotations.NullMarked;
