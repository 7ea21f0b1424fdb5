/**
 * Damages every kind of stored file in every way, cuts the power, and compares what clients then
 * see with a model. Start with {@link io.sampo.node.sweep.Sweep}.
 */
@NullMarked
package io.sampo.node.sweep;

import org.jspecify.annotations.NullMarked;
