package io.sampo.junit;

import java.lang.reflect.Constructor;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** Creates the {@link Sampo} that a {@link WithSampo} describes, and passes JUnit's calls to it. */
final class WithSampoExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        InvocationInterceptor,
        ParameterResolver {
  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Constructor<T>> call,
      ExtensionContext context)
      throws Throwable {
    return sampo(context).interceptTestClassConstructor(invocation, call, context);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    sampo(context).beforeAll(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    sampo(context).beforeEach(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    sampo(context).afterEach(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    sampo(context).afterAll(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Sampo.class;
  }

  @Override
  public Sampo resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return sampo(context);
  }

  /** Returns the instance of the innermost annotated class, which keeps it in its store. */
  private static Sampo sampo(ExtensionContext context) {
    for (var at = context; at != null; at = at.getParent().orElse(null)) {
      var found = AnnotationSupport.findAnnotation(at.getElement(), WithSampo.class);
      if (found.isPresent()) {
        var store = at.getStore(Namespace.create(WithSampoExtension.class, at.getUniqueId()));
        return store.getOrComputeIfAbsent(found.get(), WithSampoExtension::create, Sampo.class);
      }
    }
    throw new IllegalArgumentException("The test class lacks @WithSampo");
  }

  private static Sampo create(WithSampo annotation) {
    var sampo =
        Sampo.cluster(annotation.peers())
            .withJavaOptions(annotation.javaOptions())
            .withScope(annotation.scope())
            .withReset(annotation.reset());
    for (var setting : annotation.settings()) {
      var parts = setting.split("=", 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException("The setting '" + setting + "' is not KEY=VALUE");
      }
      sampo = sampo.withSetting(parts[0].strip(), parts[1].strip());
    }
    return sampo;
  }
}
