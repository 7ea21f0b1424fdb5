/**
 * The limits and error texts of request validation, which REST and gRPC share. Start with {@link
 * RequestValidationLimits}.
 */
@NullMarked
package io.sampo.cluster.api.validation;

import org.jspecify.annotations.NullMarked;
