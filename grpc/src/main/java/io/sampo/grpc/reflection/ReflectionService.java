package io.sampo.grpc.reflection;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.reflection.v1.ErrorResponse;
import io.grpc.reflection.v1.ExtensionNumberResponse;
import io.grpc.reflection.v1.FileDescriptorResponse;
import io.grpc.reflection.v1.ListServiceResponse;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.call.GrpcMethod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * gRPC server reflection, v1 and v1alpha, whose messages have the same encoding. Pekko gRPC's own
 * implementation serves only v1alpha and sends no response for an unknown symbol.
 */
public final class ReflectionService {
  private final List<ServiceDescriptor> services;
  private final ProtoDescriptorIndex files;

  private ReflectionService(List<ServiceDescriptor> services) {
    this.services = services;
    this.files = new ProtoDescriptorIndex(services);
  }

  /** Returns the reflection methods that describe these services. */
  public static List<GrpcMethod> methods(List<ServiceDescriptor> services) {
    return Stream.of("v1", "v1alpha")
        .<GrpcMethod>map(version ->
            new GrpcMethod.Streaming<>(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo",
                RequiredAccess.ANY,
                ServerReflectionRequest.parser(),
                requests -> requests.map(new ReflectionService(services)::respond)))
        .toList();
  }

  private ServerReflectionResponse respond(ServerReflectionRequest request) {
    var response =
        switch (request.getMessageRequestCase()) {
          case LIST_SERVICES -> serviceNames();
          case FILE_BY_FILENAME ->
              file(request.getFileByFilename(), files.named(request.getFileByFilename()));
          case FILE_CONTAINING_SYMBOL, MESSAGEREQUEST_NOT_SET -> {
            var symbol = request.getFileContainingSymbol();
            yield file(symbol, files.containing(symbol));
          }
          case FILE_CONTAINING_EXTENSION -> notFound("an extension");
          case ALL_EXTENSION_NUMBERS_OF_TYPE -> extensions(request.getAllExtensionNumbersOfType());
        };
    return response.setValidHost(request.getHost()).setOriginalRequest(request).build();
  }

  private ServerReflectionResponse.Builder serviceNames() {
    var list = ListServiceResponse.newBuilder();
    services.forEach(service -> list.addServiceBuilder().setName(service.getName()));
    return ServerReflectionResponse.newBuilder().setListServicesResponse(list);
  }

  /** Answers a request for a type's protobuf extension numbers; the API has none. */
  private ServerReflectionResponse.Builder extensions(String type) {
    return files.containing(type).isEmpty()
        ? notFound(type)
        : ServerReflectionResponse.newBuilder()
            .setAllExtensionNumbersResponse(
                ExtensionNumberResponse.newBuilder().setBaseTypeName(type));
  }

  private static ServerReflectionResponse.Builder file(String name, Optional<FileDescriptor> file) {
    return file.isEmpty()
        ? notFound(name)
        : ServerReflectionResponse.newBuilder()
            .setFileDescriptorResponse(
                FileDescriptorResponse.newBuilder()
                    .addFileDescriptorProto(file.get().toProto().toByteString()));
  }

  private static ServerReflectionResponse.Builder notFound(String name) {
    return ServerReflectionResponse.newBuilder()
        .setErrorResponse(
            ErrorResponse.newBuilder()
                .setErrorCode(Status.Code.NOT_FOUND.value())
                .setErrorMessage(name + " is not known"));
  }
}
