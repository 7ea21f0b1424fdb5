/**
 * Score-boosting formulas over prefetch scores and payload values. Must not depend on segments,
 * files or wire formats. Start with {@link Formula}.
 */
@NullMarked
package io.sampo.storage.formula;

import org.jspecify.annotations.NullMarked;
