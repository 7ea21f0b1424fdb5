package io.sampo.grpc.services;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Set;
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
    return services.stream()
        .flatMap(service -> service.getMethods().stream())
        .map(MethodDescriptor::getFullMethodName)
        .filter(name -> !names.contains(name))
        .map(UnimplementedMethods::rejected)
        .toList();
  }

  private static GrpcMethod rejected(String name) {
    return new GrpcMethod.Unary<>(
        name,
        READS.matcher(name).matches() ? RequiredAccess.ANY : RequiredAccess.MANAGE,
        null,
        _ -> name,
        null,
        _ -> RejectedException.failed(new Rejection.NotImplemented(name)));
  }
}
