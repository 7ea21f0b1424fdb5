package io.sampo.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs Sampo for a test class. Its constructor and its methods get it as a parameter of the type
 * {@link Sampo}. Classes with this annotation take turns, also if JUnit runs tests in parallel.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(WithSampoExtension.class)
@ResourceLock("io.sampo.junit")
public @interface WithSampo {
  /** The number of peers, up to five. More than one form a cluster. */
  int peers() default 1;

  /** Configuration keys with their values, such as {@code "service.api_key=secret"}. */
  String[] settings() default {};

  /** Options of the servers' JVMs, separated by spaces. */
  String javaOptions() default "";

  /** Which tests share the servers. */
  Sampo.Scope scope() default Sampo.Scope.RUN;

  /** When the servers are reset. */
  Sampo.Reset reset() default Sampo.Reset.EACH_TEST;
}
