package io.sampo.http;

import io.sampo.cluster.api.NodeApi;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;

/** Builds a node's API from the parts that a test uses. */
final class PartialNodeApi {
  private PartialNodeApi() {}

  /** Returns an API with these parts, in any order. The methods of all other parts throw. */
  static NodeApi of(Object... parts) {
    var constructor = NodeApi.class.getConstructors()[0];
    var arguments =
        Stream.of(constructor.getParameterTypes())
            .map(type ->
                Stream.of(parts)
                    .filter(type::isInstance)
                    .findFirst()
                    .orElseGet(() -> unsupported(type)))
            .toArray();
    try {
      return (NodeApi) constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object unsupported(Class<?> type) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, _) -> {
          throw new UnsupportedOperationException(method.getName());
        });
  }
}
