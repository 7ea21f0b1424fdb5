package io.sampo.grpc.services;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Returns UNIMPLEMENTED for the declared methods that have no handler. */
public final class UnimplementedMethods {
  /**
   * Matches the names of read-only gRPC methods, which do not require admin (manage) permission.
   */
  private static final Pattern READS =
      Pattern.compile(
          "qdrant\\.StorageRead/.*|.*/(List|Search|Recommend|Discover|Query|Facet)[A-Za-z]*");

  private UnimplementedMethods() {}

  /** Returns a failing handler for every method of the services that is not in {@code served}. */
  public static List<GrpcMethod> methods(
      List<ServiceDescriptor> services, List<GrpcMethod> served) {
    Set<String> names = served.stream().map(GrpcMethod::name).collect(Collectors.toSet());
    var result = new ArrayList<GrpcMethod>();
    for (var service : services) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        if (!names.contains(method.getFullMethodName())) {
          result.add(rejected(method.getFullMethodName()));
        }
      }
    }
    return result;
  }

  private static GrpcMethod rejected(String name) {
    return new GrpcMethod.Unary<>(
        name,
        READS.matcher(name).matches() ? RequiredAccess.ANY : RequiredAccess.MANAGE,
        null,
        _ -> name,
        null,
        _ -> Optional.empty(),
        _ -> rejection(new Rejection.NotImplemented(name)));
  }

  static <A> CompletionStage<A> rejection(Rejection rejection) {
    return RejectedException.failed(rejection);
  }
}
