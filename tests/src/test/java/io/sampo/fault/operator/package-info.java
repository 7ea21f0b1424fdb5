/**
 * The soak's rounds in which an operator changes volumes, addresses, flags and members, makes
 * mistakes, and then does what Sampo advises. Knows servers only through the launcher, their logs
 * and the REST API. Start with {@link OperatorRound}.
 */
@NullMarked
package io.sampo.fault.operator;

import org.jspecify.annotations.NullMarked;
