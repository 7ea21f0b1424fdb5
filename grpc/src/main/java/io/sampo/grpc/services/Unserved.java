package io.sampo.grpc.services;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.sampo.cluster.access.Access;
import io.sampo.grpc.call.Method;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Returns UNIMPLEMENTED for the declared methods that have no handler. */
public final class Unserved {
  /** Matches the names of read-only methods, which need no manage access. */
  private static final Pattern READS =
      Pattern.compile(
          "qdrant\\.StorageRead/.*|.*/(List|Search|Recommend|Discover|Query|Facet)[A-Za-z]*");

  private Unserved() {}

  /** Returns a failing handler for every method of the services that is not in {@code served}. */
  public static List<Method> methods(List<ServiceDescriptor> services, List<Method> served) {
    Set<String> names = served.stream().map(Method::name).collect(Collectors.toSet());
    var result = new ArrayList<Method>();
    for (var service : services) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        if (!names.contains(method.getFullMethodName())) {
          result.add(refused(method.getFullMethodName()));
        }
      }
    }
    return result;
  }

  private static Method refused(String name) {
    return new Method.Unary<>(
        name,
        READS.matcher(name).matches() ? Access.ANY : Access.MANAGE,
        null,
        _ -> name,
        null,
        _ -> Optional.empty(),
        _ -> refusal(new Refusal.NotImplemented(name)));
  }

  static <A> CompletionStage<A> refusal(Refusal refusal) {
    return CompletableFuture.failedFuture(new RefusedException(refusal));
  }
}
