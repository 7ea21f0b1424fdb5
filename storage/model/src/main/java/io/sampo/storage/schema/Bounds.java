package io.sampo.storage.schema;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The inclusive range of a numeric setting. REST, gRPC and the check of a snapshot find it through
 * {@link RecordFields}, and so do the node's defaults for strict mode and quantization.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Bounds {
  double min();

  double max() default Double.POSITIVE_INFINITY;
}
